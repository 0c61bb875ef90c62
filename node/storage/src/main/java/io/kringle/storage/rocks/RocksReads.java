package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.common.io.DaemonThreads;
import io.kringle.replication.Reads;
import io.kringle.storage.table.CacheMiss;
import io.kringle.storage.table.CacheProbe;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * Reads from RocksDB: from memory on the node's thread, and from disk on a pool. The pool only
 * fills the block cache, and returns no data, so it cannot race with writes. The callers bound its
 * queue.
 */
final class RocksReads implements AutoCloseable {
  /** Serves about 30 000 reads a second from a disk that takes a millisecond. */
  private static final int THREADS = 32;

  private static final Duration IDLE = Duration.ofSeconds(30);
  private static final int READ_AHEAD_BYTES = 512 * 1024;

  private final RocksTables tables;
  private final Executor step;
  private final Function<RocksDBException, UncheckedIOException> unreadable;
  private final RecordCache records = new RecordCache();
  private final TableReader cache = new FromCache();
  private final FromDisk disk = new FromDisk();
  private final ThreadPoolExecutor pool =
      DaemonThreads.pool("kringle-read", THREADS, IDLE, new LinkedBlockingQueue<>());

  /** Each load holds a permit, because closing the database beneath one would crash the process. */
  private final Semaphore inUse = new Semaphore(THREADS);

  final LongAdder misses = new LongAdder();
  final LongAdder blocking = new LongAdder();
  final LongAdder missNanos = new LongAdder();
  private volatile boolean closed;
  private boolean isReadingAhead;

  RocksReads(
      RocksTables tables,
      Executor step,
      Function<RocksDBException, UncheckedIOException> unreadable) {
    this.tables = tables;
    this.step = step;
    this.unreadable = unreadable;
  }

  void written(List<Change> changes) {
    records.written(changes);
  }

  boolean isCached(Reads reads) {
    return CacheProbe.misses(reads, cache, 1).isEmpty();
  }

  boolean prefetch(Reads reads, int maxLoads, Runnable loaded) {
    List<Reads> missed = CacheProbe.misses(reads, cache, maxLoads);
    if (!missed.isEmpty()) {
      load(missed, loaded);
    }
    return !missed.isEmpty();
  }

  private void load(List<Reads> missed, Runnable loaded) {
    AtomicInteger left = new AtomicInteger(missed.size());
    long start = System.nanoTime();
    for (Reads read : missed) {
      pool.execute(() -> load(read, start, left, loaded));
    }
  }

  private void load(Reads read, long start, AtomicInteger left, Runnable loaded) {
    inUse.acquireUninterruptibly();
    try {
      if (!closed) {
        read.from(disk);
      }
    } catch (UncheckedIOException ignored) {
      // The step repeats the read, and reports the failure on the node's thread.
    } finally {
      inUse.release();
      count(start);
      if (left.decrementAndGet() == 0 && !closed) {
        step.execute(() -> unlessClosed(loaded));
      }
    }
  }

  private void unlessClosed(Runnable task) {
    if (!closed) {
      task.run();
    }
  }

  private void count(long start) {
    missNanos.add(System.nanoTime() - start);
    misses.increment();
  }

  /** Reads a row, and blocks if it is not in memory. */
  Optional<Bytes> get(Table table, Bytes key) {
    try {
      return cached(table, key);
    } catch (CacheMiss miss) {
      long start = System.nanoTime();
      try {
        return remember(table, key, tables.get(table, key));
      } catch (RocksDBException e) {
        throw unreadable.apply(e);
      } finally {
        blocking.increment();
        count(start);
      }
    }
  }

  private Optional<Bytes> cached(Table table, Bytes key) {
    Optional<Bytes> known = table == Table.RECORDS ? records.find(key) : Optional.empty();
    if (known.isPresent()) {
      return RecordCache.isAbsent(known.get()) ? Optional.empty() : known;
    }
    try {
      return remember(table, key, tables.getCached(table, key));
    } catch (RocksDBException e) {
      throw unreadable.apply(e);
    }
  }

  private Optional<Bytes> remember(Table table, Bytes key, Optional<Bytes> value) {
    if (table == Table.RECORDS) {
      records.read(key, value.orElse(RecordCache.ABSENT));
    }
    return value;
  }

  /** Visits rows, and blocks from the first one that is not in memory. */
  void visit(Table table, @Nullable Snapshot moment, Span span, Predicate<Row> visitor) {
    try {
      Optional<Span> rest = tables.visitCached(table, moment, span, visitor);
      if (rest.isPresent()) {
        long start = System.nanoTime();
        tables.visit(table, moment, rest.get(), visitor);
        blocking.increment();
        count(start);
        readAhead(table, rest.get());
      }
    } catch (RocksDBException e) {
      throw unreadable.apply(e);
    }
  }

  /** Spares a reader that goes through a span page by page the next misses. */
  private void readAhead(Table table, Span span) {
    if (!isReadingAhead) {
      isReadingAhead = true;
      int[] left = {READ_AHEAD_BYTES};
      Predicate<Row> visitor =
          row -> {
            left[0] -= row.key().size() + row.value().size();
            return left[0] > 0;
          };
      load(List.of(unused -> disk.visit(table, span, visitor)), () -> isReadingAhead = false);
    }
  }

  /** Drops the queued loads, and waits for the running ones. */
  @Override
  public void close() {
    closed = true;
    pool.getQueue().clear();
    pool.shutdown();
    inUse.acquireUninterruptibly(THREADS);
    inUse.release(THREADS);
  }

  private final class FromCache extends TableReader {
    @Override
    protected Optional<Bytes> get(Table table, Bytes key) {
      return cached(table, key);
    }

    @Override
    protected void visit(Table table, Span span, Predicate<Row> visitor) {
      try {
        if (tables.visitCached(table, null, span, visitor).isPresent()) {
          throw new CacheMiss();
        }
      } catch (RocksDBException e) {
        throw unreadable.apply(e);
      }
    }
  }

  private final class FromDisk extends TableReader {
    @Override
    protected Optional<Bytes> get(Table table, Bytes key) {
      try {
        return tables.get(table, key);
      } catch (RocksDBException e) {
        throw new UncheckedIOException(new IOException(e));
      }
    }

    @Override
    protected void visit(Table table, Span span, Predicate<Row> visitor) {
      try {
        tables.visit(table, null, span, visitor);
      } catch (RocksDBException e) {
        throw new UncheckedIOException(new IOException(e));
      }
    }
  }
}
