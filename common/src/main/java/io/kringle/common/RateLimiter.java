package io.kringle.common;

/**
 * Limits a rate and allows a burst, with the generic cell rate algorithm (ITU-T I.371). Times are
 * nanoseconds of one monotonic clock. Not thread-safe.
 */
public final class RateLimiter {
  private final double nanosPerUnit;
  private final long burstNanos;
  private boolean isUsed;

  /** The time at which the full burst is available again. */
  private long paidUntil;

  /** Creates a limiter whose full burst is available. An infinite rate limits nothing. */
  public RateLimiter(double perSecond, long burst) {
    nanosPerUnit = 1e9 / perSecond;
    burstNanos = (long) ((double) burst * nanosPerUnit);
  }

  /** Takes units, on credit if necessary, and returns the {@link #delay}. */
  public long take(long units, long now) {
    if (!isUsed || paidUntil - now < 0) {
      isUsed = true;
      paidUntil = now;
    }
    paidUntil += (long) ((double) units * nanosPerUnit);
    return delay(now);
  }

  /** Takes units, unless the burst is used up. */
  public boolean tryTake(long units, long now) {
    if (isUsed && paidUntil - now >= burstNanos) {
      return false;
    }
    take(units, now);
    return true;
  }

  /** Returns whether more than half of the burst is available. */
  public boolean hasHalfOfBurst(long now) {
    return !isUsed || paidUntil - now < burstNanos / 2;
  }

  /** Returns the nanoseconds until the units taken so far are within the limit. */
  public long delay(long now) {
    return isUsed ? Math.max(0, paidUntil - now - burstNanos) : 0;
  }
}
