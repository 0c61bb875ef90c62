package io.kringle.bench;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.bench.measure.Load;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects lost writes during a benchmark, by alternately writing and reading one key. Each read
 * checks that the last acknowledged write is still there. Failures are retried, so that no write is
 * replaced before it was read.
 */
final class LostWriteProbe {
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

  private final KringleStore store;
  private final String key;
  private final AtomicLong lastWrite = new AtomicLong(System.nanoTime());
  private final AtomicLong longest = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong missing = new AtomicLong();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean isEnding;

  /** The oldest acceptable entry. Operations are sequential, so it needs no lock. */
  private StoreEntry expected;

  LostWriteProbe(KringleStore store, String key) {
    this.store = store;
    this.key = key;
    this.expected = new StoreEntry(key, 0, Optional.empty());
  }

  /** Writes, and goes on until {@link #end}. */
  void write() {
    byte[] value = Load.stamped();
    store
        .put(key, value)
        .onLoop()
        .whenComplete((result, failure) -> {
          if (failure != null) {
            failed.incrementAndGet();
            SOON.execute(this::write);
            return;
          }
          long now = System.nanoTime();
          longest.accumulateAndGet(now - lastWrite.getAndSet(now), Math::max);
          acknowledged.incrementAndGet();
          if (result.version() <= expected.version()) {
            missing.incrementAndGet();
          }
          expected = new StoreEntry(key, result.version(), Optional.of(value));
          SOON.execute(this::read);
        });
  }

  private void read() {
    store
        .get(key)
        .onLoop()
        .whenComplete((entry, failure) -> {
          if (failure != null) {
            failed.incrementAndGet();
            SOON.execute(this::read);
            return;
          }
          if (!isExpected(entry)) {
            missing.incrementAndGet();
          }
          expected = entry;
          if (isEnding) {
            ended.complete(null);
          } else {
            SOON.execute(this::write);
          }
        });
  }

  /** A write of unknown outcome may have come later, as a version of its own. */
  private boolean isExpected(StoreEntry entry) {
    return entry.version() == expected.version()
        ? entry.value().map(ByteBuffer::wrap).equals(expected.value().map(ByteBuffer::wrap))
        : entry.version() > expected.version();
  }

  /** Ends with a read, which the future waits for. */
  CompletableFuture<Void> end() {
    isEnding = true;
    return ended;
  }

  /**
   * Returns the longest gap between acknowledged writes since the previous call, in nanoseconds,
   * including the current gap.
   */
  long takeLongest() {
    return Math.max(longest.getAndSet(0), System.nanoTime() - lastWrite.get());
  }

  long acknowledged() {
    return acknowledged.get();
  }

  long failed() {
    return failed.get();
  }

  /** Acknowledged writes that were not there later. */
  long missing() {
    return missing.get();
  }
}
