package io.kringle.common;

/** Limits a rate and allows a burst, with the generic cell rate algorithm (ITU-T I.371). */
public final class RateLimit {
  private final double nanosPerUnit;
  private final long burstNanos;
  private boolean used;
  private long paidUntil;

  public RateLimit(long perSecond, long burst) {
    nanosPerUnit = 1e9 / (double) perSecond;
    burstNanos = (long) ((double) burst * nanosPerUnit);
  }

  /** Takes units, on credit if necessary, and returns the nanoseconds until the debt is paid. */
  public long take(int units, long now) {
    if (!used || paidUntil - now < 0) {
      used = true;
      paidUntil = now;
    }
    paidUntil += (long) (units * nanosPerUnit);
    return Math.max(0, paidUntil - now - burstNanos);
  }

  /** Takes units, unless the limit is exceeded. */
  public boolean tryTake(int units, long now) {
    if (used && paidUntil - now >= burstNanos) {
      return false;
    }
    take(units, now);
    return true;
  }
}
