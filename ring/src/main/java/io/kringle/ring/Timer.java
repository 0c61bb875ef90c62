package io.kringle.ring;

/** A handle for cancelling a scheduled task. */
public interface Timer {

  /** Prevents the task from running, unless it has already run. Idempotent. */
  void cancel();
}
