package io.kringle;

/** The stage that a queued task has reached in its life cycle. */
public enum TaskState {
  /** The task is waiting for its due time or for a worker. */
  WAITING,
  /** The task is assigned to a worker. */
  RUNNING,
  /** An attempt succeeded. */
  DONE,
  /** All attempts failed. The task can be {@linkplain KringleQueue#retry retried} manually. */
  DEAD,
  /** The task was cancelled. */
  CANCELLED,
  /** The task did not start within {@link TaskOptions#expireAfter}. */
  EXPIRED
}
