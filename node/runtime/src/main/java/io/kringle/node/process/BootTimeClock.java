package io.kringle.node.process;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that includes the time for which the machine was suspended. The system's
 * monotonic clock ({@code CLOCK_MONOTONIC} on Linux) stops then, so a leader would trust an expired
 * lease. This clock therefore adds any forward jump of the wall clock between two readings. A
 * manual jump ends a lease early, which is safe. Not thread-safe.
 */
final class BootTimeClock {
  /** Smaller jumps are ticks or corrections of the wall clock, and are ignored. */
  private static final long MIN_LEAP = TimeUnit.MILLISECONDS.toNanos(5);

  private final LongSupplier nanos;
  private final LongSupplier wallMillis;

  /** The offset of the wall clock at the last reading. */
  private long ahead;

  private long slept;

  BootTimeClock(LongSupplier nanos, LongSupplier wallMillis) {
    this.nanos = nanos;
    this.wallMillis = wallMillis;
    this.ahead = wallNanos() - nanos.getAsLong();
  }

  private long wallNanos() {
    return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong());
  }

  long now() {
    long time = nanos.getAsLong();
    long leap = wallNanos() - time - ahead;
    ahead += leap;
    if (leap > MIN_LEAP) {
      slept += leap;
    }
    return time + slept;
  }
}
