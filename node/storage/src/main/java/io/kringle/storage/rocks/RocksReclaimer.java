package io.kringle.storage.rocks;

import io.kringle.common.io.DaemonThreads;
import io.kringle.common.io.Logs;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Table;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/**
 * Returns the space of deleted rows to a full disk. RocksDB flushes and compacts only as writes
 * fill its memtables, so it would never do so while writes are rejected.
 *
 * <p>Called by one thread at a time. Compactions run in the background, at most half of the time.
 */
final class RocksReclaimer implements AutoCloseable {
  private static final Logger LOG = Logs.get(RocksReclaimer.class);
  private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long WATCHDOG_MILLIS = 10;

  /** Compactions go on for this long, so that they do not stop just above the reserve. */
  private static final long LINGER_NANOS = Duration.ofMinutes(1).toNanos();

  private final RocksTables tables;
  private final BooleanSupplier isDiskCritical;

  /** One thread compacts, the other cancels it. Both are started on first use. */
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(2, DaemonThreads.named("kringle-reclaim"));

  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  /** Initially true, because a previous process may have left deleted rows. */
  private boolean hasGarbage = true;

  /** Whether a view was open at the previous run, which then kept the rows that it could see. */
  private boolean wasPinned;

  private long activeUntil = System.nanoTime();
  private volatile long nextRunAt = System.nanoTime();
  private volatile boolean closed;

  /**
   * Creates an idle reclaimer.
   *
   * @param isDiskCritical whether a compaction must be cancelled before its output fills the disk;
   *     called by any thread
   */
  RocksReclaimer(RocksTables tables, BooleanSupplier isDiskCritical) {
    this.tables = tables;
    this.isDiskCritical = isDiskCritical;
  }

  /** Notes changes that were written. Any change of a record may replace a larger one. */
  void written(List<Change> changes) {
    for (int i = 0; !hasGarbage && i < changes.size(); i++) {
      Change change = changes.get(i);
      hasGarbage = change.table() == Table.RECORDS || !(change instanceof Change.Put);
    }
  }

  /** Starts a compaction that is due, if space is or was low. */
  void check(boolean isLow) {
    long now = System.nanoTime();
    if (isLow) {
      activeUntil = now + LINGER_NANOS;
    }
    if (now - activeUntil < 0) {
      startIfDue();
    }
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
      running = CompletableFuture.runAsync(() -> compact(rewriteAll), threads);
    }
  }

  private void compact(boolean rewriteAll) {
    long start = System.nanoTime();
    try {
      // The flush releases the write-ahead logs. The log table goes next: little of it is live.
      tables.flush();
      compact(Table.LOG, rewriteAll);
      compact(Table.RECORDS, rewriteAll);
      compact(Table.KEYS, rewriteAll);
    } catch (RocksDBException e) {
      if (!closed) {
        LOG.warn("Failed to reclaim disk space; retrying after the next delete: {}", e.toString());
      }
    } finally {
      long end = System.nanoTime();
      nextRunAt = end + Math.max(MIN_PAUSE_NANOS, end - start);
    }
  }

  private void compact(Table table, boolean rewriteAll) throws RocksDBException {
    CompactRangeOptions options = new CompactRangeOptions().setExclusiveManualCompaction(false);
    if (rewriteAll) {
      options.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    }
    Future<?> watchdog =
        threads.scheduleWithFixedDelay(
            () -> cancelIfNeeded(options), WATCHDOG_MILLIS, WATCHDOG_MILLIS, TimeUnit.MILLISECONDS);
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
  private synchronized void cancelIfNeeded(CompactRangeOptions options) {
    if (options.isOwningHandle() && (closed || isDiskCritical.getAsBoolean())) {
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
