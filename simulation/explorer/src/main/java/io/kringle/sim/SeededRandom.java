package io.kringle.sim;

import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The choices of one exploration, all drawn from its seed. */
public final class SeededRandom {
  private final SplittableRandom random;

  /** The choices of this seed, from the first on. */
  public SeededRandom(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Any id. */
  public Id id() {
    return Id.random(random);
  }

  /** Any 64 bits. */
  public long word() {
    return random.nextLong();
  }

  /** True with this probability, 0 to 1. */
  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /** From {@code least} to {@code most}, both included. */
  public int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  /** From 0 to below {@code most}. */
  public double upTo(double max) {
    return max * random.nextDouble();
  }

  /**
   * As likely a few milliseconds as a few seconds as a minute: the logarithm is uniform.
   *
   * @param min above zero, of which there is no logarithm
   */
  public Duration between(Duration min, Duration max) {
    if (min.isZero() || min.isNegative()) {
      throw new IllegalArgumentException("between " + min + " and " + max);
    }
    double shortest = min.toNanos();
    return Duration.ofNanos(
        (long) (shortest * Math.pow(max.toNanos() / shortest, random.nextDouble())));
  }

  /** Exponential, as what happens at any moment with the same probability. */
  public Duration about(Duration mean) {
    return Duration.ofNanos((long) (-Math.log(1 - random.nextDouble()) * mean.toNanos()));
  }

  /** One of them; there must be one. */
  public <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /** So many of them at random, or all if there are not so many, in random order. */
  public <T> List<T> some(List<T> list, int count) {
    List<T> left = new ArrayList<>(list);
    List<T> some = new ArrayList<>();
    while (some.size() < count && !left.isEmpty()) {
      some.add(left.remove(random.nextInt(left.size())));
    }
    return some;
  }
}
