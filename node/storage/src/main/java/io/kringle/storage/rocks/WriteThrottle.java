package io.kringle.storage.rocks;

import io.kringle.replication.WritePressure;
import java.util.concurrent.TimeUnit;

/**
 * Turns RocksDB's backlog into {@link WritePressure}. It replaces RocksDB's own write stalls, which
 * put the writing thread to sleep, and which {@link RocksTuning} therefore turns off.
 *
 * <p>A flush is short, so writers simply wait while too many are pending. A compaction can take
 * longer than a request's timeout, so writers are paced instead: at one memtable a second where
 * RocksDB would begin to delay them, and ever slower up to where it would stop them.
 */
final class WriteThrottle {
  /** The limits of unflushed data, in memtables. The log and the records fill theirs together. */
  private static final int HIGH_MEMTABLES = 3;

  private static final int STALLED_MEMTABLES = 5;

  // RocksDB's default thresholds.
  private static final int SLOWDOWN_FILES = 20;
  private static final int STOP_FILES = 36;
  private static final long SLOWDOWN_BYTES = 64L << 30;
  private static final long STOP_BYTES = 256L << 30;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Paced writers may save up this much time, so that the pressure does not change every turn. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long memtableBytes;
  private long writtenBytes;

  /** When the pace allows the next write; at most a second ahead. */
  private long resumeAt;

  /**
   * The background work that RocksDB has yet to do.
   *
   * @param unflushedBytes the size of the full memtables
   * @param level0Files the most files that any table has in level 0
   * @param uncompactedBytes the estimated input of the pending compactions
   */
  record Backlog(long unflushedBytes, int level0Files, long uncompactedBytes) {
    static final Backlog NONE = new Backlog(0, 0, 0);

    /** Returns 0 where RocksDB would begin to delay writes, and 1 where it would stop them. */
    private double compactionDebt() {
      return Math.max(
          (double) (level0Files - SLOWDOWN_FILES) / (STOP_FILES - SLOWDOWN_FILES),
          (double) (uncompactedBytes - SLOWDOWN_BYTES) / (STOP_BYTES - SLOWDOWN_BYTES));
    }
  }

  WriteThrottle(long memtableBytes, long nowNanos) {
    this.memtableBytes = memtableBytes;
    this.resumeAt = nowNanos;
  }

  /** Returns the pressure, given the total of the bytes that have been written. */
  WritePressure pressure(Backlog backlog, long totalBytes, long nowNanos) {
    long added = totalBytes - writtenBytes;
    writtenBytes = totalBytes;
    double debt = backlog.compactionDebt();
    long aheadNanos = -BURST_NANOS;
    if (debt >= 0 && debt < 1) {
      double costNanos = (double) added * SECOND_NANOS / (memtableBytes * (1 - debt));
      long dueNanos = Math.max(-BURST_NANOS, resumeAt - nowNanos);
      aheadNanos = Math.min(SECOND_NANOS, dueNanos + (long) costNanos);
    }
    resumeAt = nowNanos + aheadNanos;

    if (debt >= 2 || backlog.unflushedBytes() >= STALLED_MEMTABLES * memtableBytes) {
      return WritePressure.STALLED;
    }
    boolean isHigh =
        debt >= 1 || aheadNanos > 0 || backlog.unflushedBytes() >= HIGH_MEMTABLES * memtableBytes;
    return isHigh ? WritePressure.HIGH : WritePressure.NONE;
  }
}
