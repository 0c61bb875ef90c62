package io.kringle.node.process;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that includes the time for which the machine was suspended. The system's
 * monotonic clock ({@code CLOCK_MONOTONIC} on Linux) stops then, so a leader would trust an expired
 * lease. This clock therefore adds any forward jump of the wall clock between two readings. A
 * manual jump ends a lease early for its holder, which is safe; code that must wait for some time
 * to pass also checks {@link io.kringle.ring.World#now}. Thread-safe and lock-free.
 */
final class BootTimeClock {
  /** Smaller jumps are ticks or corrections of the wall clock, and are ignored. */
  private static final long MIN_LEAP = TimeUnit.MILLISECONDS.toNanos(5);

  /** The wall clock's resolution makes its offset vary by this much. */
  private static final long JITTER = TimeUnit.MILLISECONDS.toNanos(1);

  private final LongSupplier nanos;
  private final LongSupplier wallMillis;

  private final AtomicReference<Offsets> offsets;

  /** The offset of the wall clock from the monotonic clock, and the sum of its forward jumps. */
  private record Offsets(long ahead, long slept) {}

  BootTimeClock(LongSupplier nanos, LongSupplier wallMillis) {
    this.nanos = nanos;
    this.wallMillis = wallMillis;
    this.offsets = new AtomicReference<>(new Offsets(wallNanos() - nanos.getAsLong(), 0));
  }

  private long wallNanos() {
    return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong());
  }

  long now() {
    while (true) {
      Offsets known = Objects.requireNonNull(offsets.get());
      long time = nanos.getAsLong();
      long leap = wallNanos() - time - known.ahead();
      if (Math.abs(leap) <= JITTER) {
        return time + known.slept();
      }
      // A thread that was descheduled between its two readings would see a jump.
      boolean isAccurate = nanos.getAsLong() - time <= JITTER;
      Offsets next =
          new Offsets(known.ahead() + leap, known.slept() + (leap > MIN_LEAP ? leap : 0));
      if (isAccurate && offsets.compareAndSet(known, next)) {
        return time + next.slept();
      }
    }
  }
}
