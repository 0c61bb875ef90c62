package io.kringle.common;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential back-off with jitter. The mean delay doubles up to a maximum. Each delay is uniform
 * between 0.5 and 1.5 times the mean, so that two nodes do not collide repeatedly.
 */
public final class BackOff {
  private final RandomGenerator random;
  private final long maxMeanNanos;
  private long meanNanos;

  /**
   * Creates a back-off whose mean delay grows from {@code first} to {@code max}.
   *
   * @throws IllegalArgumentException unless 0 ≤ first ≤ max
   */
  public BackOff(Duration first, Duration max, RandomGenerator random) {
    if (first.isNegative() || max.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "back-off delays must satisfy 0 <= first <= max, was " + first + " and " + max);
    }
    this.random = random;
    this.meanNanos = first.toNanos();
    this.maxMeanNanos = max.toNanos();
  }

  public Duration next() {
    long wait = meanNanos / 2 + random.nextLong(meanNanos + 1);
    meanNanos = meanNanos > maxMeanNanos / 2 ? maxMeanNanos : 2 * meanNanos;
    return Duration.ofNanos(wait);
  }

  /** Returns a random duration between half and one and a half of {@code mean}. */
  public static Duration jitter(Duration mean, RandomGenerator random) {
    long nanos = mean.toNanos();
    return Duration.ofNanos(nanos / 2 + random.nextLong(nanos));
  }

  /** Returns {@code delay} times {@code factor}, but at most {@code max}. */
  public static Duration grow(Duration delay, int factor, Duration max) {
    Duration longer = delay.multipliedBy(factor);
    return longer.compareTo(max) < 0 ? longer : max;
  }
}
