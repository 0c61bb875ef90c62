package io.kringle.caches.runtime;

import java.time.Duration;

/**
 * Decides when a cache lookup with a loader skips its read, because the ring is overloaded. The
 * read of a miss is wasted if the load is then rejected, and such reads would take the capacity
 * that the loads lack. The request for a load finds a stored value too, so a skipped read changes
 * no result. Thread-safe.
 */
final class ReadBypass {
  private static final long DURATION_NANOS = Duration.ofSeconds(1).toNanos();

  private volatile boolean isActive;
  private volatile long rejectedAtNanos;

  boolean isActive(long nowNanos) {
    return isActive && nowNanos - rejectedAtNanos < DURATION_NANOS;
  }

  /** Records that the load of a call was rejected because of overload. */
  void onRejection(boolean hasMissed, long nowNanos) {
    rejectedAtNanos = nowNanos;
    if (hasMissed) {
      isActive = true;
    }
  }

  /** Records that a skipped read would have been a hit, which must not wait behind loads. */
  void onHit() {
    isActive = false;
  }
}
