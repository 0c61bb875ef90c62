package io.kringle.storage.table;

import java.time.Duration;
import java.util.Optional;

/**
 * Tells a slow disk from an occasional slow write, which a pause of the process may cause. One
 * thread records, and any thread may read. Times are in nanoseconds.
 */
public final class WriteLatency {
  /** Ten times what a rotating disk needs for a sync. */
  private static final long SLOW_NANOS = 100_000_000;

  /** A disk is slow once two or more consecutive slow writes have taken this long in all. */
  private static final long SUSTAINED_NANOS = 500_000_000;

  private static final long OVERDUE_NANOS = 1_000_000_000;

  /** A large write may take longer: this allows for 10 MB/s. */
  private static final long NANOS_PER_BYTE = 100;

  private static final long IDLE = Long.MIN_VALUE;

  private long streakNanos;
  private volatile long begunAt = IDLE;

  /** The duration of the latest write while the disk is slow, and otherwise 0. */
  private volatile long slowNanos;

  /** Notes the start of the oldest unfinished write. */
  public void begin(long now) {
    begunAt = now;
  }

  /** Notes the end of the write that has begun last. */
  public void end(long now, long bytes) {
    long took = now - begunAt;
    begunAt = IDLE;
    boolean isSlow = took > SLOW_NANOS + bytes * NANOS_PER_BYTE;
    slowNanos = isSlow && streakNanos > 0 && streakNanos + took >= SUSTAINED_NANOS ? took : 0;
    streakNanos = isSlow ? streakNanos + took : 0;
  }

  /** Returns how long a write takes; empty unless the disk is slow. */
  public Optional<Duration> ifSlow(long now) {
    long begun = begunAt;
    long nanos = begun != IDLE && now - begun >= OVERDUE_NANOS ? now - begun : slowNanos;
    return nanos == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(nanos));
  }
}
