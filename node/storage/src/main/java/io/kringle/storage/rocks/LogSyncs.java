package io.kringle.storage.rocks;

import io.kringle.Durability;
import io.kringle.common.Result;
import io.kringle.common.io.DaemonThreads;
import io.kringle.storage.table.WriteLatency;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rocksdb.RocksDBException;

/**
 * Syncs the write-ahead log as a {@link Durability} requires, and confirms the written batches in
 * order. With {@link Durability#OS}, only some batches wait for a sync, and the others are synced
 * in the background.
 */
final class LogSyncs implements AutoCloseable {
  /** Bounds what a power failure takes with {@link Durability#OS}. */
  private static final long BACKGROUND_MILLIS = 500;

  private final Durability durability;
  private final RocksTables tables;
  private final RocksFault fault;
  private final IntegrityMarker marker;
  private final SyncedSequence note;
  private final GroupSync groups;
  private final AtomicLong count = new AtomicLong();

  /** Measures only the syncs of {@link #thread}: nobody waits for those in the background. */
  private final WriteLatency latency = new WriteLatency();

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(DaemonThreads.named("kringle-sync"));
  private final ScheduledExecutorService background =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("kringle-background-sync"));

  private volatile LongConsumer listener = nanos -> {};
  private volatile long syncedSequence;
  private volatile long notedSequence;

  LogSyncs(
      Durability durability,
      RocksTables tables,
      RocksFault fault,
      IntegrityMarker marker,
      SyncedSequence note,
      Executor step) {
    this.durability = durability;
    this.tables = tables;
    this.fault = fault;
    this.marker = marker;
    this.note = note;
    this.groups = new GroupSync(thread, step, this::measuredSync);
    this.syncedSequence = tables.sequence();
    this.notedSequence = syncedSequence;
  }

  void start() {
    if (durability != Durability.MEMORY) {
      var unusedUntilClosed =
          background.scheduleWithFixedDelay(
              this::runInBackground, BACKGROUND_MILLIS, BACKGROUND_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Calls {@code durable} in a later step, once the batch that was just written is durable. */
  void confirm(boolean requiresSync, Consumer<Result<Void>> durable) {
    if (durability == Durability.FSYNC || (requiresSync && durability == Durability.OS)) {
      groups.await(durable);
    } else {
      groups.follow(durable);
    }
  }

  long count() {
    return count.get();
  }

  void onSync(LongConsumer nanos) {
    listener = nanos;
  }

  Optional<Duration> ifSlow(long nowNanos) {
    return latency.ifSlow(nowNanos);
  }

  private void runInBackground() {
    if (durability == Durability.OS) {
      syncInBackground();
    }
    noteSynced();
  }

  private void noteSynced() {
    long synced = syncedSequence;
    if (synced != notedSequence && note.write(synced)) {
      notedSequence = synced;
    }
  }

  private void syncInBackground() {
    if (latency.ifSlow(System.nanoTime()).isPresent()) {
      // Only a measured sync shows that the disk has recovered, and no batch may ask for one.
      CompletableFuture.supplyAsync(this::measuredSync, thread).join();
    } else if (tables.sequence() != syncedSequence && !fault.isPresent()) {
      sync();
    }
  }

  private Result<Void> measuredSync() {
    latency.begin(System.nanoTime());
    Result<Void> result = sync();
    latency.end(System.nanoTime(), 0);
    return result;
  }

  /** One at a time: Linux reports a failure only once, so a concurrent sync could succeed. */
  private synchronized Result<Void> sync() {
    count.incrementAndGet();
    long start = System.nanoTime();
    Result<Void> result = fault.unlessFaulty(this::syncLog);
    listener.accept(System.nanoTime() - start);
    return result;
  }

  private void syncLog() throws RocksDBException, IOException {
    long sequence = tables.sequence();
    try {
      tables.sync();
    } catch (RocksDBException failed) {
      if (!RocksFault.isConsequence(String.valueOf(failed.getMessage()))) {
        marker.syncFailed();
      }
      throw failed;
    }
    syncedSequence = sequence;
  }

  /** Confirms the pending batches, and syncs all writes. After a failure the marker stays. */
  @Override
  public void close() {
    finish(background);
    finish(thread);
    if (durability != Durability.MEMORY && sync().isOk()) {
      fault.unlessFaulty(marker::endUnsyncedWrites);
      noteSynced();
    }
  }

  /** Waits for running syncs: closing the database beneath them would crash the process. */
  private static void finish(ExecutorService executor) {
    CompletableFuture.runAsync(executor::shutdown, executor).join();
  }
}
