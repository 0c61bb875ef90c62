package io.kringle.storage.rocks;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.common.io.DaemonThreads;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.SyncedFiles;
import io.kringle.replication.Integrity;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.WritePressure;
import io.kringle.ring.Arc;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.ReadMetrics;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.SyncMetrics;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.ChangeBatch;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import io.kringle.storage.table.TableStorage;
import io.kringle.storage.table.WriteLatency;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;

/**
 * Stores replicas in a directory, with RocksDB.
 *
 * <p>The first failed write ends all writing, because the state of the disk is unknown afterwards:
 * every later commit fails with {@code UNAVAILABLE} and the same message, until the storage is
 * reopened. A failed read throws {@link UncheckedIOException}. A storage that has met a corrupt
 * table does not open again.
 *
 * <p>Not thread-safe, except for {@link #syncs()} and {@link #slowCommits}. The threads of {@link
 * LogSyncs} wait for the disk. A commit never waits for a flush or a compaction, so callers must
 * heed {@link #pressure}. That method also starts the {@link WriteBack} of replayable changes,
 * which wait in the {@link RowCache}.
 */
public final class RocksStorage extends TableStorage implements SyncMetrics, ReadMetrics {
  /** The free space is measured again after this many bytes were written, or this much time. */
  private static final long MEASURE_BYTES = 1 << 20;

  private static final long MEASURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The backlog is measured again after this time. */
  private static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The row cache takes the memory limit divided by this: 8 % of the heap by default. */
  private static final int ROW_CACHE_DIVISOR = 5;

  private static final long MIN_ROW_CACHE_BYTES = 16 << 20;

  private final Path directory;
  private final RocksTables tables;
  private final RocksFault fault;
  private final RowCache rows;
  private final WriteBack writeBack;
  private final RocksReads reads;
  private final RocksReclaimer reclaimer;
  private final WriteThrottle throttle;
  private final long reserveBytes;
  private final FreeSpace freeSpace;
  private final Executor step;
  private final IntegrityMarker marker;
  private final LogSyncs syncs;
  private final WriteLatency writeLatency = new WriteLatency();

  private Optional<Supplier<Change>> replayableMeta = Optional.empty();
  private boolean isMetaDue;
  private boolean closed;
  private long durableSequence;
  private long freeBytes;
  private long measuredAt = System.nanoTime() - MEASURE_NANOS;
  private boolean isLowOnSpace;
  private boolean isShortOfSpace;
  private long measuredAtBytes;
  private WriteThrottle.Backlog backlog = WriteThrottle.Backlog.NONE;
  private long backlogAt = System.nanoTime() - BACKLOG_NANOS;

  private RocksStorage(
      Path directory,
      RocksTables tables,
      IntegrityMarker marker,
      DeletedBytes deleted,
      StorageOptions options) {
    this.directory = directory;
    this.tables = tables;
    this.marker = marker;
    this.reserveBytes = options.reserveBytes();
    this.freeSpace = new FreeSpace(reserveBytes);
    long memtableBytes = RocksMemory.of(options).memtableBytes();
    this.reclaimer =
        new RocksReclaimer(
            tables, deleted, directory.toFile()::getUsableSpace, reserveBytes, memtableBytes);
    this.throttle = new WriteThrottle(memtableBytes, System.nanoTime());
    this.step = options.step();
    this.fault = new RocksFault(directory);
    this.rows =
        new RowCache(Math.max(MIN_ROW_CACHE_BYTES, options.memoryLimitBytes() / ROW_CACHE_DIVISOR));
    this.writeBack =
        new WriteBack(
            rows,
            this::describeRows,
            changes ->
                fault.unlessFaulty(() -> {
                  reclaimer.writing(changes);
                  tables.writeSorted(changes);
                }),
            reclaimer::written,
            step);
    this.reads = new RocksReads(tables, rows, step, fault::unreadable);
    this.durableSequence = tables.sequence();
    this.syncs =
        new LogSyncs(
            options.durability(), tables, fault, marker, new SyncedSequence(directory), step);
  }

  /**
   * Opens the storage in a directory that it owns, and creates both if necessary. The torn tail of
   * the last write-ahead log is dropped, and does not count as damage.
   *
   * @throws DamagedStorageException if written data cannot be read; nothing else is changed then
   * @throws IOException if the directory is in use, or cannot be read or written
   */
  public static RocksStorage open(Path directory, StorageOptions options) throws IOException {
    IntegrityMarker marker = prepare(directory);
    Optional<LogScan.Flaw> flaw = LogScan.scanLast(directory);
    if (flaw.isPresent()) {
      dropTornTail(directory, flaw.get(), marker);
    }
    try {
      // Only this recovery mode tolerates a short tail and nothing else.
      return open(directory, options, marker, WALRecoveryMode.TolerateCorruptedTailRecords);
    } catch (DamagedStorageException garbled) {
      if (LogScan.dropEmptySuccessors(directory, String.valueOf(garbled.getMessage()))) {
        return open(directory, options);
      }
      throw garbled;
    }
  }

  private static void dropTornTail(Path directory, LogScan.Flaw flaw, IntegrityMarker marker)
      throws IOException {
    if (flaw.kind() == LogScan.Kind.CORRUPT) {
      throw new DamagedStorageException(
          "storage directory " + directory + " is damaged: " + flaw.describe());
    }
    if (flaw.kind() == LogScan.Kind.TORN) {
      marker.recordTruncation();
    }
    // RocksDB drops a short tail itself, once it has made sure that no other node is writing it.
    if (flaw.kind() != LogScan.Kind.SHORT) {
      SyncedFiles.truncate(flaw.log(), flaw.offset());
    }
  }

  /**
   * Opens a damaged storage as of the last batch before the damage, and discards all later batches.
   *
   * @param verdict the storage's {@link #integrity}, which is stored before anything is discarded
   * @throws DamagedStorageException if there is no such batch
   * @throws IOException as {@link #open}
   */
  public static RocksStorage openBeforeDamage(
      Path directory, StorageOptions options, Integrity verdict) throws IOException {
    IntegrityMarker marker = prepare(directory);
    marker.record(verdict);
    // RocksDB may overlook the flaw, and continue behind it.
    Optional<LogScan.Flaw> flaw = LogScan.scanLast(directory);
    if (flaw.isPresent()) {
      SyncedFiles.truncate(flaw.get().log(), flaw.get().offset());
    }
    return open(directory, options, marker, WALRecoveryMode.PointInTimeRecovery);
  }

  private static IntegrityMarker prepare(Path directory) throws IOException {
    RocksTables.prepare(directory);
    RocksFault.checkNotCorrupt(directory);
    return IntegrityMarker.read(directory, PageCache.identity(directory));
  }

  private static RocksStorage open(
      Path directory, StorageOptions options, IntegrityMarker marker, WALRecoveryMode recovery)
      throws IOException {
    DeletedBytes deleted = DeletedBytes.read(directory);
    RocksTables tables = RocksTables.open(directory, options, recovery);
    try {
      SyncedSequence note = new SyncedSequence(directory);
      if (note.read() > tables.sequence()) {
        marker.recordTruncation();
        note.forget();
      }
      if (options.durability() == Durability.OS) {
        marker.beginUnsyncedWrites();
      } else {
        marker.endUnsyncedWrites();
      }
    } catch (IOException e) {
      tables.close();
      throw new IOException(
          "storage directory " + directory + " cannot be written: " + FileFailures.explain(e), e);
    }
    RocksStorage storage = new RocksStorage(directory, tables, marker, deleted, options);
    storage.syncs.start();
    return storage;
  }

  /**
   * Returns the readable metadata of a damaged storage, without changing it; empty if nothing can
   * be read. The metadata may be stale.
   */
  public static Optional<List<Meta>> remainingMetas(Path directory) {
    Optional<RocksRemains> remains = RocksRemains.open(directory);
    remains.ifPresent(RocksRemains::close);
    return remains.map(RocksRemains::metas);
  }

  @Override
  public void commit(Batch batch, Consumer<Result<Void>> durable) {
    confirm(write(batch, true), true, durable);
  }

  @Override
  public void commitAhead(Batch batch, Consumer<Result<Void>> durable) {
    ChangeBatch changes = (ChangeBatch) batch;
    changes.checkMayOvertake();
    confirm(write(batch, false), changes.requiresSync(), durable);
  }

  private void confirm(Result<Void> written, boolean requiresSync, Consumer<Result<Void>> durable) {
    if (!written.isOk()) {
      durable.accept(written);
      return;
    }
    long sequence = tables.sequence();
    Consumer<Result<Void>> callback =
        result -> {
          if (result.isOk()) {
            durableSequence = Math.max(durableSequence, sequence);
          }
          durable.accept(result);
        };
    syncs.confirm(requiresSync, callback);
  }

  @Override
  public Integrity integrity() {
    return marker.integrity();
  }

  /** Waits for the disk, at most once after each start. */
  @Override
  public void integrityRecorded() {
    checkOpen();
    if (marker.integrity() != Integrity.INTACT) {
      fault.unlessFaulty(() -> marker.record(Integrity.INTACT));
    }
  }

  @Override
  public void writeBeforeReplayable(long key, Supplier<Bytes> meta) {
    replayableMeta = Optional.of(() -> new Change.Put(Table.META, Keys.meta(key), meta.get()));
  }

  /**
   * Each write blocks the node's thread, for long if the disk is slow. So all requests of a step
   * share one write, which is that of a commit if one comes first.
   */
  @Override
  public void writeReplayableMeta() {
    checkOpen();
    if (!isMetaDue) {
      isMetaDue = true;
      step.execute(this::writeMetaIfDue);
    }
  }

  /** A slow disk gets no write for this alone: its node needs the time to hand over its arcs. */
  private void writeMetaIfDue() {
    if (isMetaDue && !closed && writeLatency.ifSlow(System.nanoTime()).isEmpty()) {
      write(batch(), false);
    }
  }

  /**
   * Runs on the node's thread, so that it cannot overwrite a later commit of the same key. After a
   * failure, the rows are not written either.
   */
  private void describeRows() {
    isMetaDue = false;
    replayableMeta.ifPresent(meta -> write(List.of(meta.get())));
  }

  private List<Change> withDueMeta(List<Change> changes) {
    boolean wasDue = isMetaDue;
    isMetaDue = false;
    if (!wasDue || replayableMeta.isEmpty()) {
      return changes;
    }
    List<Change> all = new ArrayList<>(changes.size() + 1);
    all.add(replayableMeta.get().get());
    all.addAll(changes);
    return all;
  }

  @Override
  public void commitReplayable(Batch batch, Consumer<Result<Void>> callback) {
    checkOpen();
    ChangeBatch changes = (ChangeBatch) batch;
    if (changes.isReplayable() && !fault.isPresent()) {
      writeBack.add(changes.take(), callback);
      return;
    }
    describeRows();
    Result<Void> written = write(batch, true);
    if (written.isOk()) {
      step.execute(() -> callback.accept(written));
    } else {
      callback.accept(written);
    }
  }

  private Result<Void> write(Batch batch, boolean isAfterDirtyRows) {
    checkOpen();
    List<Change> changes = ((ChangeBatch) batch).take();
    long bytesBefore = tables.writtenBytes();
    writeLatency.begin(System.nanoTime());
    if (isAfterDirtyRows) {
      writeBack.flush();
    }
    Result<Void> written = write(withDueMeta(changes));
    writeLatency.end(System.nanoTime(), tables.writtenBytes() - bytesBefore);
    return written;
  }

  private Result<Void> write(List<Change> changes) {
    Result<Void> written = fault.unlessFaulty(() -> tables.write(changes));
    if (written.isOk()) {
      rows.committed(changes);
      reclaimer.written(changes);
    }
    return written;
  }

  @Override
  public long sequence() {
    return durableSequence;
  }

  @Override
  public long syncs() {
    return syncs.count();
  }

  @Override
  public void onSync(LongConsumer listener) {
    syncs.onSync(listener);
  }

  @Override
  public Optional<Duration> slowCommits() {
    long now = System.nanoTime();
    Optional<Duration> write = writeLatency.ifSlow(now);
    return write.isPresent() ? write : syncs.ifSlow(now);
  }

  /** A compaction writes its output before it deletes its input. */
  @Override
  public void setShortOfSpace(boolean isShort) {
    isShortOfSpace = isShort;
  }

  @Override
  public void reclaim() {
    if (!fault.isPresent() && freeBytes - reserveBytes > storedBytes().orElse(Long.MAX_VALUE)) {
      reclaimer.startIfDue();
    }
  }

  @Override
  public OptionalLong storedBytes() {
    try {
      return closed
          ? OptionalLong.empty()
          : OptionalLong.of(tables.storedBytes() + rows.dirtyBytes());
    } catch (RocksDBException unknown) {
      return OptionalLong.empty();
    }
  }

  @Override
  public Optional<String> failure() {
    return fault.message();
  }

  @Override
  public void probe(Consumer<Boolean> isWritable) {
    Runnable probe =
        () -> {
          boolean result = DiskProbe.isWritable(directory, reserveBytes);
          step.execute(() -> isWritable.accept(result));
        };
    DaemonThreads.named("kringle-disk-probe").newThread(probe).start();
  }

  @Override
  public StorageSpace space() {
    long now = System.nanoTime();
    if (tables.writtenBytes() - measuredAtBytes >= MEASURE_BYTES
        || now - measuredAt >= MEASURE_NANOS) {
      long usableBytes = directory.toFile().getUsableSpace();
      if (usableBytes == 0) {
        fault.unlessFaulty(this::checkDirectoryExists);
      }
      freeBytes = freeSpace.measured(usableBytes, now);
      measuredAt = now;
      measuredAtBytes = tables.writtenBytes();
    }
    StorageSpace space = new StorageSpace.Disk(freeBytes, reserveBytes);
    isLowOnSpace = space.isLow();
    if (!fault.isPresent() && !closed) {
      fault.unlessFaulty(() -> {
        reclaimer.check(isLowOnSpace || isShortOfSpace, now);
        tables.flushIdleDeletes();
      });
    }
    return space;
  }

  /** A missing directory has no usable space, and RocksDB would go on writing to deleted files. */
  private void checkDirectoryExists() throws IOException {
    if (Files.notExists(directory)) {
      throw new IOException("the directory was deleted or unmounted; restart the node");
    }
  }

  /** After a failure there is no pressure, so that writers get the error instead of waiting. */
  @Override
  public WritePressure pressure() {
    long now = System.nanoTime();
    writeBack.startIfDue(now, isLowOnSpace || isShortOfSpace || fault.isPresent());
    if (now - backlogAt >= BACKLOG_NANOS && !closed) {
      backlogAt = now;
      fault.unlessFaulty(() -> measureBacklog(now));
    }
    if (fault.isPresent()) {
      return WritePressure.NONE;
    }
    WritePressure ofRocks = throttle.pressure(backlog, tables.writtenBytes(), now);
    WritePressure ofCache = writeBack.pressure();
    return ofRocks.isBelow(ofCache) ? ofCache : ofRocks;
  }

  private void measureBacklog(long now) throws RocksDBException {
    backlog = tables.backlog();
    if (throttle.pressure(backlog, tables.writtenBytes(), now) != WritePressure.NONE) {
      // A failed flush leaves its backlog forever, and RocksDB reports it only to a writer.
      tables.write(List.of());
    }
  }

  @Override
  public <T> void read(Function<StorageReader, T> job, Consumer<T> done) {
    checkOpen();
    writeBack.whenWritten(() -> {
      if (fault.isPresent()) {
        step.execute(() -> readUnwritten(job, done));
      } else if (!closed) {
        try (RocksSnapshot snapshot = new RocksSnapshot(tables, reads, fault)) {
          snapshot.read(() -> job.apply(snapshot), done);
        }
      }
    });
  }

  /** After a failure, rows may remain dirty, and only the node's thread can read those. */
  private <T> void readUnwritten(Function<StorageReader, T> job, Consumer<T> done) {
    if (!closed) {
      done.accept(job.apply(this));
    }
  }

  @Override
  public View view() {
    checkOpen();
    writeBack.flush();
    if (rows.dirtyBytes() == 0) {
      return new RocksSnapshot(tables, reads, fault);
    }
    // The write-back has failed, so the storage itself no longer changes.
    return new View() {
      @Override
      public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
        return RocksStorage.this.scan(arc, after, maxBytes);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public boolean prefetch(Reads dryRun, int maxLoads, Runnable loaded) {
    checkOpen();
    return reads.prefetch(dryRun, maxLoads, loaded);
  }

  @Override
  public boolean isCached(Reads dryRun) {
    checkOpen();
    return reads.isCached(dryRun);
  }

  @Override
  public long cacheMisses() {
    return reads.misses.sum();
  }

  @Override
  public long blockingReads() {
    return reads.blocking.sum();
  }

  @Override
  public Duration missTime() {
    return Duration.ofNanos(reads.missNanos.sum());
  }

  @Override
  protected Optional<Bytes> get(Table table, Bytes key) {
    checkOpen();
    return reads.get(table, key);
  }

  @Override
  protected void visit(Table table, Span span, Predicate<Row> visitor) {
    checkOpen();
    reads.visit(table, span, visitor);
  }

  /** For tests. */
  RocksTables tables() {
    return tables;
  }

  /** For tests. */
  RocksReclaimer reclaimer() {
    return reclaimer;
  }

  /** For tests. */
  ReadLatency readLatency() {
    return reads.latency;
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("storage directory " + directory + " is closed");
    }
  }

  /** {@inheritDoc} Their callbacks are handed to the node before this returns. Idempotent. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      writeBack.close();
      syncs.close();
      reads.close();
      reclaimer.close();
      tables.close();
    }
  }
}
