package io.kringle.common;

/**
 * A {@link RateLimiter} for each sender. It remembers the {@value #MAX_KEYS} most recent senders;
 * any other has its full burst. Not thread-safe.
 */
public final class KeyedRateLimiter<K> {
  static final int MAX_KEYS = 4_096;

  private final BoundedMap<K, RateLimiter> limiters = BoundedMap.lru(MAX_KEYS);
  private final double perSecond;
  private final long burst;

  public KeyedRateLimiter(double perSecond, long burst) {
    this.perSecond = perSecond;
    this.burst = burst;
  }

  /** Takes units for a sender, unless the sender has used up its burst. */
  public boolean tryTake(K sender, long units, long now) {
    return limiters
        .computeIfAbsent(sender, key -> new RateLimiter(perSecond, burst))
        .tryTake(units, now);
  }

  /** Returns whether a sender has more than half of its burst. */
  public boolean hasHalfOfBurst(K sender, long now) {
    return limiters.find(sender).map(limiter -> limiter.hasHalfOfBurst(now)).orElse(true);
  }
}
