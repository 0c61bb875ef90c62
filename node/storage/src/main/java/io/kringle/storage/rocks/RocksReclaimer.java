package io.kringle.storage.rocks;

import io.kringle.common.io.DaemonThreads;
import io.kringle.common.io.Logs;
import io.kringle.replication.StorageSpace;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Table;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/**
 * Frees the space of deleted rows. RocksDB flushes and compacts only as writes fill its memtables,
 * so it would never do so on an idle node, or while a full disk rejects writes.
 *
 * <p>Called by the node's thread. Compactions run in the background: at most a tenth of the time
 * once there is much garbage, and at most half of the time for any garbage if space is low.
 */
final class RocksReclaimer implements AutoCloseable {
  private static final Logger LOG = Logs.get(RocksReclaimer.class);
  private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long WATCHDOG_MILLIS = 10;

  /** Compactions go on for this long, so that they do not stop just above the reserve. */
  private static final long LINGER_NANOS = Duration.ofMinutes(1).toNanos();

  /** A compaction that leaves less than the reserve divided by this is cancelled. */
  private static final int CRITICAL_DIVISOR = 8;

  private static final long INSPECTION_NANOS = Duration.ofSeconds(30).toNanos();
  private static final int PAUSE_FACTOR = 9;

  /** Garbage is worth a compaction from a fifth of the data; if space is low, from a 100th. */
  private static final int GARBAGE_DIVISOR = 5;

  private static final int URGENT_GARBAGE_DIVISOR = 100;
  private static final long MIN_GARBAGE_BYTES = 8 << 20;

  /** Each flush adds a blob file, however small. Many small ones are merged. */
  private static final int MANY_FILES = 128;

  private static final long SMALL_FILE_BYTES = 4 << 20;

  /** The size of a dropped arc is unknown, and always counts as much. */
  private static final long DROPPED_ARC_BYTES = 1L << 40;

  /** The logs take less, unless they were retained for a member that was behind. */
  private static final int MEMTABLES_IN_LOGS = 8;

  private final RocksTables tables;
  private final LongSupplier freeBytes;
  private final long criticalBytes;
  private final long memtableBytes;
  private final DeletedBytes deleted;

  private volatile long nextInspectionAt = System.nanoTime() + INSPECTION_NANOS;

  /** One thread compacts, the other cancels it. Both are started on first use. */
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(2, DaemonThreads.named("kringle-reclaim"));

  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  /** Initially true, because a previous process may have left deleted rows. */
  private volatile boolean hasGarbage = true;

  /** Whether a view was open at the previous run, which then kept the rows that it could see. */
  private boolean wasPinned;

  private long activeUntil = System.nanoTime();
  private volatile long nextRunAt = System.nanoTime();
  private volatile boolean closed;

  /** Creates an idle reclaimer. Any thread may ask for the free bytes of the disk. */
  RocksReclaimer(
      RocksTables tables,
      DeletedBytes deleted,
      LongSupplier freeBytes,
      long reserveBytes,
      long memtableBytes) {
    this.tables = tables;
    this.deleted = deleted;
    this.freeBytes = freeBytes;
    this.criticalBytes = reserveBytes / CRITICAL_DIVISOR;
    this.memtableBytes = memtableBytes;
  }

  /** Notes the changes of a write-back before they are written. Any thread may call it. */
  void writing(List<Change> changes) throws RocksDBException {
    long bytes = tables.estimateShrinkage(changes);
    if (bytes > 0) {
      deleted.add(bytes);
      deleted.save();
    }
  }

  /** Notes changes that were written. Any change of a record may replace a larger one. */
  void written(List<Change> changes) {
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      if (!hasGarbage && (change.table() == Table.RECORDS || !(change instanceof Change.Put))) {
        hasGarbage = true;
      }
      if (change instanceof Change.RemoveSpan && change.table() == Table.RECORDS) {
        deleted.add(DROPPED_ARC_BYTES);
        deleted.save();
      }
    }
  }

  /** Starts a compaction that is due. */
  void check(boolean isLow, long nowNanos) throws RocksDBException {
    if (isLow) {
      activeUntil = nowNanos + LINGER_NANOS;
    }
    if (nowNanos - activeUntil < 0) {
      startIfDue();
    } else if (nowNanos - nextInspectionAt >= 0 && running.isDone() && !tables.hasOpenViews()) {
      nextInspectionAt = nowNanos + INSPECTION_NANOS;
      long excessLogBytes = tables.fileBytes(Table.LOG) - MEMTABLES_IN_LOGS * memtableBytes;
      if (isMuch(deleted.get() + Math.max(0, excessLogBytes), tables.storedBytes())
          || isWorthCollecting(tables.blobFiles(), false)) {
        start(false, false);
      }
    }
  }

  private static boolean isMuch(long garbageBytes, long allBytes) {
    return garbageBytes >= Math.max(MIN_GARBAGE_BYTES, allBytes / GARBAGE_DIVISOR);
  }

  private static boolean isWorthCollecting(RocksTables.BlobFiles blobs, boolean isUrgent) {
    return isUrgent
        ? blobs.garbageBytes() > blobs.bytes() / URGENT_GARBAGE_DIVISOR
        : isMuch(blobs.garbageBytes(), blobs.bytes())
            || blobs.count() > MANY_FILES + blobs.bytes() / SMALL_FILE_BYTES;
  }

  /** Starts a compaction, unless one just ran or would gain nothing. */
  void startIfDue() {
    if (System.nanoTime() - nextRunAt < 0 || !running.isDone()) {
      return;
    }
    boolean isPinned = tables.hasOpenViews();
    boolean rewriteAll = wasPinned && !isPinned;
    if (hasGarbage || rewriteAll) {
      hasGarbage = false;
      wasPinned = isPinned;
      start(rewriteAll, true);
    }
  }

  private void start(boolean rewriteAll, boolean isUrgent) {
    running = CompletableFuture.runAsync(() -> reclaim(rewriteAll, isUrgent), threads);
  }

  private void reclaim(boolean rewriteAll, boolean isUrgent) {
    long start = System.nanoTime();
    long claimedBytes = deleted.get();
    try {
      // The flush releases the write-ahead logs. The log table goes next: little of it is live.
      tables.flush();
      compact(Table.LOG, rewriteAll);
      compact(Table.RECORDS, rewriteAll);
      compact(Table.KEYS, rewriteAll);
      collectBlobs(isUrgent);
    } catch (RocksDBException e) {
      if (!closed) {
        LOG.warn(
            "Failed to reclaim disk space, with {} free; if this repeats, enlarge the disk: {}",
            StorageSpace.format(freeBytes.getAsLong()),
            e.toString());
      }
    } finally {
      if (!closed) {
        deleted.add(-claimedBytes);
        deleted.save();
      }
      long end = System.nanoTime();
      nextRunAt = end + Math.max(MIN_PAUSE_NANOS, end - start);
      nextInspectionAt = end + Math.max(INSPECTION_NANOS, PAUSE_FACTOR * (end - start));
    }
  }

  /**
   * A blob file has rows from all over the table, so it goes only at the end of a pass. A pass
   * therefore takes only as many files as fit into half of the free space.
   */
  private void collectBlobs(boolean isUrgent) throws RocksDBException {
    RocksTables.BlobFiles blobs = tables.blobFiles();
    if (!isWorthCollecting(blobs, isUrgent)) {
      return;
    }
    long roomBytes = (freeBytes.getAsLong() - criticalBytes) / 2;
    boolean fitsWhole = blobs.bytes() - blobs.garbageBytes() <= roomBytes;
    // RocksDB rounds the number of files down.
    double files = Math.max(1, roomBytes / memtableBytes) + 0.5;
    try {
      tables.collectBlobs(fitsWhole ? 1 : Math.min(1, files / blobs.count()));
      compact(Table.RECORDS, true);
    } finally {
      tables.collectBlobs(0);
    }
    if (!fitsWhole) {
      hasGarbage = true;
    }
  }

  private void compact(Table table, boolean rewriteAll) throws RocksDBException {
    CompactRangeOptions options = new CompactRangeOptions().setExclusiveManualCompaction(false);
    // The binding creates its flag on first use, and a compaction sees only one that existed
    // before.
    options.setCanceled(false);
    // On a disk that is critical already, a compaction that needs little space must still finish.
    long floorBytes = Math.min(criticalBytes, freeBytes.getAsLong() / 2);
    if (rewriteAll) {
      options.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    }
    Future<?> watchdog =
        threads.scheduleWithFixedDelay(
            () -> cancelIfNeeded(options, floorBytes),
            WATCHDOG_MILLIS,
            WATCHDOG_MILLIS,
            TimeUnit.MILLISECONDS);
    try {
      tables.compact(table, options);
    } finally {
      watchdog.cancel(false);
      synchronized (this) {
        options.close();
      }
    }
  }

  /** Synchronized with closing the options: a call on a closed handle would crash the process. */
  private synchronized void cancelIfNeeded(CompactRangeOptions options, long floorBytes) {
    if (options.isOwningHandle() && (closed || freeBytes.getAsLong() < floorBytes)) {
      options.setCanceled(true);
    }
  }

  /** Cancels a running compaction and waits for it, so that the database can be closed. */
  @Override
  public void close() {
    closed = true;
    try {
      running.join();
    } finally {
      threads.shutdown();
    }
  }
}
