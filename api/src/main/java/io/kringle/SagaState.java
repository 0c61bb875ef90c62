package io.kringle;

/** The progress of a saga. Only completed and compensated sagas are finished. */
public enum SagaState {
  /** A step is running or waiting. */
  RUNNING,
  /** A step has failed for good, and a compensation is running or waiting. */
  COMPENSATING,
  /** A compensation has failed for good, and waits for an operator to retry or skip it. */
  STUCK,
  /** All steps have succeeded. */
  COMPLETED,
  /** Every compensation of a step that ran or may have run has succeeded or was skipped. */
  COMPENSATED;

  /** Returns whether the saga will never change again. */
  public boolean isFinished() {
    return this == COMPLETED || this == COMPENSATED;
  }

  /** Returns whether the saga proceeds without an operator. */
  public boolean isActive() {
    return this == RUNNING || this == COMPENSATING;
  }
}
