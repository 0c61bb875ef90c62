package io.kringle.sim;

import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The deterministic source of random choices for one simulation run. */
public final class SeededRandom {
  private final SplittableRandom random;

  /** Creates a generator with the given seed. */
  public SeededRandom(long seed) {
    random = new SplittableRandom(seed);
  }

  public Id id() {
    return Id.random(random);
  }

  /** Returns 64 random bits. */
  public long word() {
    return random.nextLong();
  }

  /** Returns true with the given probability, 0 to 1. */
  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /** Returns a number from {@code min} to {@code max}, inclusive. */
  public int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  /** Returns a number from 0 to {@code max}, exclusive. */
  public double upTo(double max) {
    return max * random.nextDouble();
  }

  /** Returns a log-uniform duration. {@code min} must be positive. */
  public Duration between(Duration min, Duration max) {
    if (min.isZero() || min.isNegative()) {
      throw new IllegalArgumentException("between " + min + " and " + max);
    }
    double shortest = min.toNanos();
    return Duration.ofNanos(
        (long) (shortest * Math.pow(max.toNanos() / shortest, random.nextDouble())));
  }

  /** Returns an exponentially distributed duration. */
  public Duration about(Duration mean) {
    return Duration.ofNanos((long) (-Math.log(1 - random.nextDouble()) * mean.toNanos()));
  }

  /** Returns a random element of a non-empty list. */
  public <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /** Returns a random element, unless the list is empty. */
  public <T> Optional<T> any(List<T> list) {
    return list.isEmpty() ? Optional.empty() : Optional.of(pick(list));
  }

  /** Returns up to {@code count} distinct elements in random order. */
  public <T> List<T> some(List<T> list, int count) {
    List<T> left = new ArrayList<>(list);
    List<T> some = new ArrayList<>();
    while (some.size() < count && !left.isEmpty()) {
      some.add(left.remove(random.nextInt(left.size())));
    }
    return some;
  }
}
