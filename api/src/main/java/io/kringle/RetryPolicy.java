package io.kringle;

import java.time.Duration;

/**
 * The exponential back-off between the attempts of a task. The delay after attempt <i>n</i> is
 * {@code initialDelay * factor^(n - 1)}, at most {@code maxDelay}, and is then shortened by a
 * random share of up to {@code jitter}. Delays are counted in whole milliseconds.
 *
 * <pre>{@code
 * KringleQueue<String> mails = node.tasks().queue("mail", String.class);
 * mails.retryPolicy(RetryPolicy.exponential(Duration.ofSeconds(5), Duration.ofHours(1))).await();
 * RetryPolicy quick = RetryPolicy.fixed(Duration.ofMillis(200));
 * mails.enqueue("login code", TaskOptions.DEFAULT.retryPolicy(quick).maxAttempts(3)).await();
 * }</pre>
 *
 * <p>The {@linkplain TaskOptions#retryPolicy(RetryPolicy) policy of a task} takes precedence over
 * the {@linkplain KringleQueue#retryPolicy policy of its queue}, and that over the settings below
 * {@code kringle.tasks.backoff}. {@link TaskOptions#maxAttempts} limits the number of attempts.
 *
 * @param initialDelay the delay after the first attempt, from zero to {@code maxDelay}
 * @param factor by which the delay grows with each attempt, 1 to {@value #MAX_FACTOR}
 * @param maxDelay the maximum delay; at most {@link TaskOptions#MAX_DURATION}
 * @param jitter from 0 (exact delays) to 1 (anything between zero and the delay). Jitter keeps
 *     tasks that failed together from being retried together
 */
public record RetryPolicy(Duration initialDelay, double factor, Duration maxDelay, double jitter) {

  /** The upper bound of {@link #factor}. */
  public static final int MAX_FACTOR = 1_000;

  /** The policy of the default settings: one second, doubling up to ten minutes, jitter 0.5. */
  public static final RetryPolicy DEFAULT =
      exponential(Duration.ofSeconds(1), Duration.ofMinutes(10));

  /** Validates the arguments. */
  public RetryPolicy {
    TaskOptions.check("the initial retry delay", initialDelay, Duration.ZERO);
    TaskOptions.check("the maximum retry delay", maxDelay, initialDelay);
    check("factor", factor, 1, MAX_FACTOR);
    check("jitter", jitter, 0, 1);
  }

  private static void check(String name, double value, int min, int max) {
    if (Double.isNaN(value) || value < min || value > max) {
      throw new IllegalArgumentException(
          "the retry " + name + " must be between " + min + " and " + max + ", was " + value);
    }
  }

  /** Returns a policy whose delay doubles with each attempt, with a jitter of 0.5. */
  public static RetryPolicy exponential(Duration initialDelay, Duration maxDelay) {
    return new RetryPolicy(initialDelay, 2, maxDelay, 0.5);
  }

  /** Returns a policy with a constant delay and no jitter. */
  public static RetryPolicy fixed(Duration delay) {
    return new RetryPolicy(delay, 1, delay, 0);
  }

  /** Returns a copy with the given factor. */
  public RetryPolicy withFactor(double newFactor) {
    return new RetryPolicy(initialDelay, newFactor, maxDelay, jitter);
  }

  /** Returns a copy with the given jitter. */
  public RetryPolicy withJitter(double newJitter) {
    return new RetryPolicy(initialDelay, factor, maxDelay, newJitter);
  }

  /**
   * Returns the delay after a failed attempt, before jitter.
   *
   * @param attempt the number of the attempt, starting at 1
   */
  public Duration delayAfter(int attempt) {
    if (attempt < 1) {
      throw new IllegalArgumentException("attempt must be at least 1, was " + attempt);
    }
    // An overflow rounds to Long.MAX_VALUE, and zero times infinity (NaN) to zero.
    long millis = Math.round(initialDelay.toMillis() * StrictMath.pow(factor, attempt - 1.0));
    return Duration.ofMillis(Math.min(millis, maxDelay.toMillis()));
  }
}
