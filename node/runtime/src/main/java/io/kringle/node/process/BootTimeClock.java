package io.kringle.node.process;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time that has passed, also while the machine was suspended: the monotonic clock of most
 * systems stands still then ({@code CLOCK_MONOTONIC} of Linux), and a leader would take its lease
 * for young. So a leap of the wall clock between two looks is added. If it was set forward by hand,
 * a lease ends too early, which is safe.
 *
 * <p>Used by one thread.
 */
final class BootTimeClock {
  /**
   * Leaps that are as small as the steps of the wall clock, or as its corrections, do not count.
   */
  private static final long MIN_LEAP = TimeUnit.MILLISECONDS.toNanos(5);

  private final LongSupplier nanos;
  private final LongSupplier wallMillis;

  /** By how much the wall clock was ahead when both were last looked at. */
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
