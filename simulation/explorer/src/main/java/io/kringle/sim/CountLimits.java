package io.kringle.sim;

import io.kringle.DurationText;
import java.time.Duration;

/**
 * Checks of the numbers in a plan. A message names a number as the option of {@code kringle sim}
 * that sets it.
 */
public final class CountLimits {
  private CountLimits() {}

  /** Refuses a count that is not 1 to {@code most}. */
  public static void check(String option, long count, long max) {
    check(option, count, 1, max);
  }

  /**
   * Refuses a count that is not {@code least} to {@code most}.
   *
   * @throws IllegalArgumentException with option, range and count
   */
  public static void check(String option, long count, long min, long max) {
    if (count < min || count > max) {
      throw new IllegalArgumentException(
          "%s must be between %d and %d, was %d".formatted(option, min, max, count));
    }
  }

  /**
   * Refuses a time that is not positive, or longer than {@code most}.
   *
   * @throws IllegalArgumentException with option, range and time
   */
  public static void check(String option, Duration time, Duration max) {
    if (time.isNegative() || time.isZero() || time.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be positive and at most %s, was %s"
              .formatted(option, DurationText.of(max), DurationText.of(time)));
    }
  }
}
