package io.kringle.common;

/** A handle for cancelling a scheduled task. */
public interface Timer {
  /** A placeholder for a timer that is not set. */
  Timer NONE = () -> {};

  /** Prevents the task from running, unless it has already run. Idempotent. */
  void cancel();
}
