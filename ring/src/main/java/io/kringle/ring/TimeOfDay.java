package io.kringle.ring;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A node's time of day: its system clock, unless that contradicts the time on which the node and
 * its neighbours last agreed. The agreed time advances with the monotonic clock, so a jump of the
 * system clock has no effect until the neighbours confirm it. Thread-safe.
 */
public final class TimeOfDay {
  /** Clocks that differ by no more than this agree. */
  public static final Duration TOLERANCE = Duration.ofSeconds(2);

  private final LongSupplier systemMillis;
  private final LongSupplier nanos;

  /** The agreed time minus the monotonic time; empty before the first agreement. */
  private volatile OptionalLong agreedOffset = OptionalLong.empty();

  private volatile boolean isChecked = true;

  /** Takes the system clock, in milliseconds since 1970, and a monotonic clock. */
  public TimeOfDay(LongSupplier systemMillis, LongSupplier nanos) {
    this.systemMillis = systemMillis;
    this.nanos = nanos;
  }

  /** Returns the milliseconds since 1970. */
  public long millis() {
    long system = systemMillis.getAsLong();
    long agreed = agreedMillis(system);
    return Math.abs(system - agreed) <= TOLERANCE.toMillis() ? system : agreed;
  }

  /** Returns the same time as {@link #millis}. */
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  /** Returns the system clock, in milliseconds since 1970. */
  public long systemMillis() {
    return systemMillis.getAsLong();
  }

  /** Returns the monotonic time in milliseconds. */
  public long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
  }

  /** Returns how far the system clock is ahead of the agreed time. */
  public long skewMillis() {
    long system = systemMillis.getAsLong();
    return system - agreedMillis(system);
  }

  private long agreedMillis(long otherwise) {
    OptionalLong offset = agreedOffset;
    return offset.isPresent() ? monotonicMillis() + offset.getAsLong() : otherwise;
  }

  /**
   * Returns false from a node's start until it has compared its clock with another, or serves
   * without one. Decisions by date that cannot be undone must wait until then.
   */
  public boolean isChecked() {
    return isChecked;
  }

  /** Sets what {@link #isChecked} returns. */
  public void setChecked(boolean isChecked) {
    this.isChecked = isChecked;
  }

  /** Sets the agreed time, as its distance from {@link #monotonicMillis}. */
  public void agree(long offsetMillis) {
    agreedOffset = OptionalLong.of(offsetMillis);
  }
}
