package io.kringle.tasks;

/** An operation on many tasks of a queue at once, such as a purge. */
public enum BulkAction {
  RETRY_DEAD,

  REMOVE_DEAD,

  /** Removes the waiting tasks. */
  PURGE,

  /** Deletes the queue. Its count is 1 if the queue existed. */
  DELETE
}
