package io.kringle.storage.rocks;

import io.kringle.common.Result;
import io.kringle.common.io.DaemonThreads;
import io.kringle.replication.WritePressure;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the dirty rows of a {@link RowCache} to RocksDB on a thread of its own, one write-back at
 * a time. Only the node's thread may call it. After a failure the rows stay dirty, and so readable.
 */
final class WriteBack implements AutoCloseable {
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_CALLBACKS = 65_536;

  /** Bounds the threshold in a large cache, because a plain commit waits for all dirty rows. */
  private static final long MAX_THRESHOLD_BYTES = 16 << 20;

  /** The limits of the dirty rows, in thresholds. The last one is at most the whole cache. */
  private static final int HIGH_THRESHOLDS = 3;

  private static final int STALLED_THRESHOLDS = 4;

  /** Limits the changes, in thresholds: overwrites add no dirty rows, but lengthen the logs. */
  private static final int CHANGED_THRESHOLDS = 4;

  private final RowCache cache;
  private final Runnable beforeWrite;
  private final Function<List<Change>, Result<Void>> writer;
  private final Consumer<List<Change>> onWritten;
  private final Executor step;
  private final long thresholdBytes;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(DaemonThreads.named("kringle-write-back"));

  /** The callbacks of the changes that wait for the next write-back. */
  private List<Consumer<Result<Void>>> callbacks = new ArrayList<>();

  /** The tasks that wait for the next write-back to end. */
  private final List<Runnable> readers = new ArrayList<>();

  private long oldestAt;
  private long changedBytes;
  private @Nullable Job running;
  private Result<Void> lastResult = Done.RESULT;

  /**
   * Creates an idle instance.
   *
   * @param beforeWrite runs on the node's thread before each write-back
   * @param writer writes changes of distinct rows; called by any thread
   * @param onWritten hears of the written changes, on the node's thread
   */
  WriteBack(
      RowCache cache,
      Runnable beforeWrite,
      Function<List<Change>, Result<Void>> writer,
      Consumer<List<Change>> onWritten,
      Executor step) {
    this.cache = cache;
    this.beforeWrite = beforeWrite;
    this.writer = writer;
    this.onWritten = onWritten;
    this.step = step;
    this.thresholdBytes = Math.min(MAX_THRESHOLD_BYTES, cache.capacityBytes() / STALLED_THRESHOLDS);
  }

  /** Makes rows dirty, and calls {@code written} in a later step, once they are written. */
  void add(List<Change> changes, Consumer<Result<Void>> written) {
    if (callbacks.isEmpty()) {
      oldestAt = System.nanoTime();
    }
    callbacks.add(written);
    changedBytes += cache.change(changes);
  }

  /** Starts a write-back if one is due and none is running. */
  void startIfDue(long nowNanos, boolean isUrgent) {
    if (running != null || callbacks.isEmpty()) {
      return;
    }
    if (isUrgent
        || cache.waitingBytes() >= thresholdBytes
        || changedBytes >= CHANGED_THRESHOLDS * thresholdBytes
        || callbacks.size() >= MAX_CALLBACKS
        || nowNanos - oldestAt >= MAX_AGE_NANOS) {
      Job job = start(thread);
      thread.execute(() ->
          step.execute(() -> {
            finish(job);
            startForReaders();
          }));
    }
  }

  /**
   * Runs a task once the rows that are dirty now are written or have failed, at a moment when no
   * write is running. That may be within this call, or within {@link #flush}.
   */
  void whenWritten(Runnable task) {
    if (!callbacks.isEmpty()) {
      readers.add(task);
      startForReaders();
    } else if (running != null) {
      running.readers.add(task);
    } else {
      task.run();
    }
  }

  private void startForReaders() {
    if (!readers.isEmpty()) {
      startIfDue(System.nanoTime(), true);
    }
  }

  /** Writes all dirty rows before it returns. */
  void flush() {
    if (running != null) {
      finish(running);
    }
    if (!callbacks.isEmpty()) {
      finish(start(Runnable::run));
    }
  }

  WritePressure pressure() {
    long thresholds = cache.dirtyBytes() / thresholdBytes;
    if (thresholds >= STALLED_THRESHOLDS) {
      return WritePressure.STALLED;
    }
    boolean isHigh = thresholds >= HIGH_THRESHOLDS || callbacks.size() >= 2 * MAX_CALLBACKS;
    return isHigh ? WritePressure.HIGH : WritePressure.NONE;
  }

  private Job start(Executor executor) {
    Job job;
    if (lastResult.isOk()) {
      beforeWrite.run();
      List<Change> changes = cache.beginWriteBack();
      job =
          new Job(
              changes,
              callbacks,
              CompletableFuture.supplyAsync(() -> writer.apply(changes), executor));
    } else {
      job = new Job(List.of(), callbacks, CompletableFuture.completedFuture(lastResult));
    }
    running = job;
    job.readers.addAll(readers);
    readers.clear();
    callbacks = new ArrayList<>();
    changedBytes = 0;
    return job;
  }

  /** Waits for a write-back and hands over its callbacks, unless {@link #flush} has done so. */
  private void finish(Job job) {
    if (!job.equals(running)) {
      return;
    }
    running = null;
    Result<Void> result = job.result.join();
    lastResult = result;
    if (result.isOk()) {
      cache.endWriteBack();
      onWritten.accept(job.changes);
    }
    List<Consumer<Result<Void>>> waiting = job.callbacks;
    step.execute(() -> waiting.forEach(written -> written.accept(result)));
    job.readers.forEach(Runnable::run);
  }

  /** Writes all dirty rows, and ends the thread. */
  @Override
  public void close() {
    flush();
    CompletableFuture.runAsync(thread::shutdown, thread).join();
  }

  private static final class Job {
    final List<Change> changes;
    final List<Consumer<Result<Void>>> callbacks;
    final CompletableFuture<Result<Void>> result;
    final List<Runnable> readers = new ArrayList<>();

    Job(
        List<Change> changes,
        List<Consumer<Result<Void>>> callbacks,
        CompletableFuture<Result<Void>> result) {
      this.changes = changes;
      this.callbacks = callbacks;
      this.result = result;
    }
  }
}
