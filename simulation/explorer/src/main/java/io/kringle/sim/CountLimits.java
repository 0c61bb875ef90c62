package io.kringle.sim;

import io.kringle.DurationText;
import java.time.Duration;

/** Range checks for simulation parameters. Each message names the option of {@code kringle sim}. */
public final class CountLimits {
  private CountLimits() {}

  /** Checks that a count is between 1 and {@code max}. */
  public static void check(String option, long count, long max) {
    check(option, count, 1, max);
  }

  /** Throws an {@link IllegalArgumentException} unless a count is between the bounds, inclusive. */
  public static void check(String option, long count, long min, long max) {
    if (count < min || count > max) {
      throw new IllegalArgumentException(
          "%s must be between %d and %d, was %d".formatted(option, min, max, count));
    }
  }

  /**
   * Throws an {@link IllegalArgumentException} unless a time is positive and at most {@code max}.
   */
  public static void check(String option, Duration time, Duration max) {
    if (time.isNegative() || time.isZero() || time.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be positive and at most %s, was %s"
              .formatted(option, DurationText.of(max), DurationText.of(time)));
    }
  }
}
