package io.kringle;

import java.time.Duration;

/**
 * Thrown by a task's handler to fail the attempt and set the delay before the next one. The delay
 * replaces that of the {@link RetryPolicy}, without jitter or maximum. The attempt counts towards
 * {@link TaskOptions#maxAttempts}, so the task is dead if it was the last.
 *
 * <pre>{@code
 * node.tasks().queue("mail", String.class).work(address -> {
 *   throw new RetryAfterException("the daily quota is used up", Duration.ofHours(1));
 * });
 * }</pre>
 *
 * <p>The exception is unwrapped, logged and stored like a {@link NonRetryableException}.
 */
public class RetryAfterException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Duration delay;

  /**
   * Creates an exception with the reason why the attempt failed.
   *
   * @param delay from zero to {@link TaskOptions#MAX_DURATION}
   */
  public RetryAfterException(String reason, Duration delay) {
    super(reason);
    this.delay = checked(delay);
  }

  /** Creates the same exception with a cause. */
  public RetryAfterException(String reason, Duration delay, Throwable cause) {
    super(reason, cause);
    this.delay = checked(delay);
  }

  private static Duration checked(Duration delay) {
    TaskOptions.check("the retry delay", delay, Duration.ZERO);
    return delay;
  }

  /** Returns the minimum time until the next attempt. */
  public final Duration delay() {
    return delay;
  }
}
