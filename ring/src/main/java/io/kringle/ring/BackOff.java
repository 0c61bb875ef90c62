package io.kringle.ring;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Waits that grow: the mean doubles from one to the next up to a limit, and each is drawn evenly
 * between half and one and a half of its mean, so that two nodes that collided once do not collide
 * again.
 */
public final class BackOff {
  private final RandomGenerator random;
  private final long maxMeanNanos;
  private long meanNanos;

  /**
   * Waits of {@code first} on the mean, and later of {@code most}.
   *
   * @param first not negative
   * @param max at least as long
   * @throws IllegalArgumentException if they are not, naming both
   */
  public BackOff(Duration first, Duration max, RandomGenerator random) {
    if (first.isNegative() || max.compareTo(first) < 0) {
      throw new IllegalArgumentException("waits from " + first + " to " + max);
    }
    this.random = random;
    this.meanNanos = first.toNanos();
    this.maxMeanNanos = max.toNanos();
  }

  /** The next wait. */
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
