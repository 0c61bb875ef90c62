package io.kringle.storage.rocks;

import java.time.Duration;

/**
 * Debounces the measurements of a nearly full disk. Flushes and compactions push its free space
 * back and forth across the reserve, and each crossing would move the leadership of arcs.
 *
 * <p>Invariant: a disk counts as below its reserve at once, and as above it only after {@link
 * #HOLD} without a lower measurement.
 */
final class FreeSpace {
  static final Duration HOLD = Duration.ofSeconds(5);

  private final long reserveBytes;
  private long bytes = Long.MAX_VALUE;
  private long lowAt;

  FreeSpace(long reserveBytes) {
    this.reserveBytes = reserveBytes;
  }

  /** Notes a measurement, and returns the bytes that count as free. */
  long measured(long usableBytes, long nowNanos) {
    if (usableBytes < reserveBytes) {
      lowAt = nowNanos;
      bytes = usableBytes;
    } else if (bytes < reserveBytes && nowNanos - lowAt < HOLD.toNanos()) {
      // Replication may go on, which needs only half of the reserve.
      bytes = reserveBytes - 1;
    } else {
      bytes = usableBytes;
    }
    return bytes;
  }
}
