package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.common.io.DaemonThreads;
import io.kringle.replication.Reads;
import io.kringle.storage.table.CacheMiss;
import io.kringle.storage.table.CacheProbe;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Reads from the {@link RowCache} and from RocksDB: from memory on the node's thread, and from disk
 * on a pool, whose queue the callers bound. While the disk is fast, the node's thread reads single
 * records from it too.
 */
final class RocksReads implements AutoCloseable {
  /** Serves about 30 000 reads a second from a disk that takes a millisecond. */
  private static final int THREADS = 32;

  private static final Duration IDLE = Duration.ofSeconds(30);
  private static final int READ_AHEAD_BYTES = 512 * 1024;

  private final RocksTables tables;
  private final Executor step;
  private final Function<RocksDBException, UncheckedIOException> unreadable;
  private final RowCache rows;

  private final ThreadPoolExecutor pool =
      DaemonThreads.pool("kringle-read", THREADS, IDLE, new LinkedBlockingQueue<>());

  /** Each load holds a permit, because closing the database beneath one would crash the process. */
  private final Semaphore inUse = new Semaphore(THREADS);

  final ReadLatency latency = new ReadLatency();
  final LongAdder misses = new LongAdder();
  final LongAdder blocking = new LongAdder();
  final LongAdder missNanos = new LongAdder();
  private volatile boolean closed;
  private boolean isReadingAhead;

  /** The record that {@link #isCached} has just missed, which the next dry run need not look up. */
  private @Nullable Bytes justMissed;

  RocksReads(
      RocksTables tables,
      RowCache rows,
      Executor step,
      Function<RocksDBException, UncheckedIOException> unreadable) {
    this.tables = tables;
    this.rows = rows;
    this.step = step;
    this.unreadable = unreadable;
  }

  boolean isCached(Reads reads) {
    FromCache probe = new FromCache(null);
    boolean isCached = CacheProbe.misses(reads, probe, 1).isEmpty();
    justMissed = probe.missing;
    return isCached;
  }

  boolean prefetch(Reads reads, int maxLoads, Runnable loaded) {
    FromCache probe = new FromCache(justMissed);
    justMissed = null;
    List<Reads> missed = CacheProbe.misses(reads, probe, maxLoads);
    if (!missed.isEmpty()) {
      Load load = new Load(missed.size(), probe.hidden, loaded);
      missed.forEach(load::start);
    }
    return !missed.isEmpty();
  }

  private void count(long start) {
    missNanos.add(System.nanoTime() - start);
    misses.increment();
  }

  /** Reads a row, and blocks if it is not in memory. */
  Optional<Bytes> get(Table table, Bytes key) {
    try {
      return withoutWaiting(table, key);
    } catch (CacheMiss miss) {
      return read(table, key, true);
    }
  }

  /** Reads a row from memory or from a fast disk, and otherwise throws {@link CacheMiss}. */
  private Optional<Bytes> withoutWaiting(Table table, Bytes key) {
    CachedRow known = table == Table.RECORDS ? rows.find(key) : null;
    if (known != null) {
      return Optional.ofNullable(known.value);
    }
    if (latency.isFast()) {
      return read(table, key, false);
    }
    try {
      return remember(table, key, tables.getCached(table, key));
    } catch (RocksDBException e) {
      throw unreadable.apply(e);
    }
  }

  /** Reads on the node's thread. RocksDB does not tell a miss, so a slow read counts as one. */
  private Optional<Bytes> read(Table table, Bytes key, boolean isKnownMiss) {
    long start = System.nanoTime();
    try {
      Optional<Bytes> value = tables.get(table, key);
      if (measure(start, value) || isKnownMiss) {
        blocking.increment();
        count(start);
      }
      return remember(table, key, value);
    } catch (RocksDBException e) {
      throw unreadable.apply(e);
    }
  }

  /** Returns whether a read was slow. */
  private boolean measure(long start, Optional<Bytes> value) {
    return latency.add(System.nanoTime() - start, value.orElse(Bytes.EMPTY).size());
  }

  private Optional<Bytes> remember(Table table, Bytes key, Optional<Bytes> value) {
    if (table == Table.RECORDS) {
      rows.loaded(key, value, rows.version());
    }
    return value;
  }

  /** Visits the current rows, and blocks from the first one that is not in memory. */
  void visit(Table table, Span span, Predicate<Row> visitor) {
    rows.visit(table, span, stored -> visitStored(table, span, stored), visitor);
  }

  /** Visits rows likewise, but without the dirty ones. */
  private void visitStored(Table table, Span span, Predicate<Row> visitor) {
    try {
      Optional<Span> rest = tables.visitCached(table, span, visitor);
      if (rest.isPresent()) {
        long start = System.nanoTime();
        tables.visit(table, null, rest.get(), visitor);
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
      Load load = new Load(1, Set.of(), () -> isReadingAhead = false);
      load.start(_ -> load.visit(table, span, visitor));
    }
  }

  /** Runs a job on the pool, and hands its result or its exception to the node's thread. */
  <T> void offload(Supplier<T> job, Consumer<Supplier<T>> done) {
    pool.execute(() -> {
      Supplier<T> result = attempt(job);
      if (!closed) {
        step.execute(() -> {
          if (!closed) {
            done.accept(result);
          }
        });
      }
    });
  }

  // Justification for the broad catch: the node's thread rethrows it.
  @SuppressWarnings("IllegalCatch")
  private <T> Supplier<T> attempt(Supplier<T> job) {
    inUse.acquireUninterruptibly();
    try {
      T result = job.get();
      return () -> result;
    } catch (RuntimeException | Error failure) {
      return () -> {
        throw failure;
      };
    } finally {
      inUse.release();
    }
  }

  void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the storage is closed");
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

  /** Serves one dry run. */
  private final class FromCache extends TableReader {
    /** The keys of the stored rows that scans have passed, but that dirty rows delete. */
    private Set<Bytes> hidden = Set.of();

    /** The key of a record that is known to miss. */
    private @Nullable Bytes missing;

    FromCache(@Nullable Bytes missing) {
      this.missing = missing;
    }

    @Override
    protected Optional<Bytes> get(Table table, Bytes key) {
      if (missing != null && missing.equals(key)) {
        throw new CacheMiss();
      }
      try {
        return withoutWaiting(table, key);
      } catch (CacheMiss miss) {
        missing = key;
        throw miss;
      }
    }

    @Override
    protected void visit(Table table, Span span, Predicate<Row> visitor) {
      List<Bytes> deleted = new ArrayList<>();
      try {
        rows.visit(
            table,
            span,
            stored ->
                visitCached(
                    table,
                    span,
                    row -> {
                      if (rows.isDeleted(table, row.key())) {
                        deleted.add(row.key());
                      }
                      return stored.test(row);
                    }),
            visitor);
      } catch (CacheMiss miss) {
        hidden = new HashSet<>(hidden);
        hidden.addAll(deleted);
        throw miss;
      }
    }

    private void visitCached(Table table, Span span, Predicate<Row> visitor) {
      try {
        if (tables.visitCached(table, span, visitor).isPresent()) {
          throw new CacheMiss();
        }
      } catch (RocksDBException e) {
        throw unreadable.apply(e);
      }
    }
  }

  /** Makes the missed reads of one dry run on the pool, and hands their records to the cache. */
  private final class Load extends TableReader {
    private final long start = System.nanoTime();
    private final long version = rows.version();
    private final Map<Bytes, Optional<Bytes>> records = new ConcurrentHashMap<>();
    private final AtomicInteger left;
    private final Set<Bytes> hidden;
    private final Runnable loaded;

    Load(int reads, Set<Bytes> hidden, Runnable loaded) {
      this.hidden = hidden;
      this.left = new AtomicInteger(reads);
      this.loaded = loaded;
    }

    void start(Reads read) {
      pool.execute(() -> run(read));
    }

    private void run(Reads read) {
      inUse.acquireUninterruptibly();
      try {
        if (!closed) {
          read.from(this);
        }
      } catch (UncheckedIOException ignored) {
        // The step repeats the read, and reports the failure on the node's thread.
      } finally {
        inUse.release();
        RocksReads.this.count(start);
        if (left.decrementAndGet() == 0 && !closed) {
          step.execute(this::finish);
        }
      }
    }

    private void finish() {
      if (!closed) {
        records.forEach((key, record) -> rows.loaded(key, record, version));
        loaded.run();
      }
    }

    @Override
    protected Optional<Bytes> get(Table table, Bytes key) {
      try {
        long begun = System.nanoTime();
        Optional<Bytes> value = tables.get(table, key);
        measure(begun, value);
        if (table == Table.RECORDS && RowCache.isSmall(value.orElse(null))) {
          records.put(key, value);
        }
        return value;
      } catch (RocksDBException e) {
        throw new UncheckedIOException(new IOException(e));
      }
    }

    /** Skips the rows that dirty rows delete, so that the load goes as far as the step will. */
    @Override
    protected void visit(Table table, Span span, Predicate<Row> visitor) {
      try {
        tables.visit(table, null, span, row -> hidden.contains(row.key()) || visitor.test(row));
      } catch (RocksDBException e) {
        throw new UncheckedIOException(new IOException(e));
      }
    }
  }
}
