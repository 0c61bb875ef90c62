package io.kringle.tasks;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The callback through which a queue's worker runs each task. */
public interface TaskPerformer {
  /**
   * Reserves node capacity for the next attempt. On success, {@link #perform} follows in the same
   * step. On failure, {@code later} runs once, in a later step, when it is time to retry.
   */
  default boolean reserve(Runnable later) {
    return true;
  }

  /** Starts an attempt, and calls {@code done} once with its outcome, within a step. */
  void perform(Run run, Consumer<Outcome> done);

  /** Reports that the worker has stopped, because this client may not run the queue's tasks. */
  default void denied(Failure denial) {}

  /** Reports that the attempt has lost its task, which was cancelled or runs elsewhere. */
  void revoked(Run run);

  /**
   * Returns the time since the attempt's handler started, which is zero while it waits for a
   * thread, and while its outcome is on the way; empty if the handler starts within {@link
   * #perform}.
   */
  default Optional<Duration> sinceStart(Run run) {
    return Optional.empty();
  }

  /** Returns the time since the attempt's latest heartbeat; empty if it has had none. */
  default Optional<Duration> sinceHeartbeat(Run run) {
    return Optional.empty();
  }

  /**
   * One attempt at a task.
   *
   * @param attempt the number of this attempt, from 1
   * @param attempts the maximum number of attempts
   * @param time the scheduled time in epoch milliseconds; 0 if none
   * @param enqueued in epoch milliseconds
   */
  record Run(
      String queue,
      String id,
      long token,
      Bytes body,
      int attempt,
      int attempts,
      long time,
      Duration timeout,
      long enqueued) {}

  /** The outcome of an attempt. */
  sealed interface Outcome {
    /** The attempt succeeded, with a result of at most {@code KringleQueue.MAX_RESULT_BYTES}. */
    record Done(Optional<Bytes> result) implements Outcome {}

    /**
     * The attempt failed, and counts against the maximum.
     *
     * @param isFinal whether the task must not be retried
     * @param retryAfter replaces the delay of the retry policy
     * @param isLost whether the process that ran the attempt went away
     */
    record Failed(String reason, boolean isFinal, Optional<Duration> retryAfter, boolean isLost)
        implements Outcome {
      /** Creates a failure that the handler has reported. */
      public Failed(String reason, boolean isFinal, Optional<Duration> retryAfter) {
        this(reason, isFinal, retryAfter, false);
      }

      /** Creates a failure to which the retry policy applies. */
      public Failed(String reason) {
        this(reason, false, Optional.empty());
      }
    }

    /** The attempt never started, and does not count. */
    record Returned() implements Outcome {}
  }
}
