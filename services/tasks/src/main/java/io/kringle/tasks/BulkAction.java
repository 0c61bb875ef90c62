package io.kringle.tasks;

/** An operation on many tasks of a queue; see {@link io.kringle.KringleQueue} for each. */
public enum BulkAction {
  /** Retries the dead tasks. */
  RETRY_DEAD,

  /** Removes the dead tasks. */
  REMOVE_DEAD,

  /** Removes the waiting tasks. */
  PURGE,

  /** Deletes the queue. Its count is 1 if the queue existed. */
  DELETE
}
