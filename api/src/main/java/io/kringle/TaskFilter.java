package io.kringle;

/** Which tasks of a queue are listed. */
public enum TaskFilter {
  /** Those without an outcome, by priority, tenant, and when they are due. */
  OPEN,
  /** Those that are done, cancelled or expired, as far as that is kept. */
  ENDED,
  /** Those without attempts left. */
  DEAD
}
