package io.kringle.storage.rocks;

import io.kringle.Durability;
import io.kringle.common.Bytes;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.SyncedFiles;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.table.CacheMiss;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Holder;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;

/**
 * Maps the tables to column families of a RocksDB. Only the node's thread may call {@link
 * #write(List)}, and take or release views.
 */
final class RocksTables implements AutoCloseable {
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int SORTED_BATCH_BYTES = 256 * 1024;
  private static final Comparator<Change> ROW_ORDER =
      Comparator.comparing(Change::table).thenComparing(RocksTables::key, Keys.ORDER);

  /** At least one in this many changed records is compared with the row that it replaces. */
  private static final int MAX_SAMPLE_INTERVAL = 64;

  /** A few changes are sampled more densely, because each may have replaced a very large row. */
  private static final int MIN_SAMPLES = 32;

  private final RocksTuning tuning;
  private final RocksDB database;

  /** The default family, then one for each table. */
  private final List<ColumnFamilyHandle> families;

  private final WriteBatch batch = new WriteBatch();

  private final ReadOptions cacheOnly = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
  private final AtomicLong writtenBytes = new AtomicLong();
  private final Set<Snapshot> openViews = new HashSet<>();

  /**
   * The deletes from the key index since {@link #flushIdleDeletes} flushed, and the last one's
   * time.
   */
  private final AtomicLong keyDeletes = new AtomicLong();

  private volatile long keyDeletedAt;

  private RocksTables(RocksTuning tuning, RocksDB database, List<ColumnFamilyHandle> families) {
    this.tuning = tuning;
    this.database = database;
    this.families = families;
  }

  /** Creates a directory unless it exists, and loads RocksDB. */
  static void prepare(Path directory) throws IOException {
    try {
      SyncedFiles.createDirectories(directory);
      NativeLibrary.load(directory);
    } catch (IOException e) {
      throw new IOException(
          "storage directory " + directory + " cannot be used: " + FileFailures.explain(e), e);
    }
  }

  /**
   * Opens or creates the database in a {@linkplain #prepare prepared} directory. Throws if the
   * recovery mode does not tolerate damage. All that it recovers is synced when this returns.
   */
  static RocksTables open(Path directory, StorageOptions options, WALRecoveryMode damage)
      throws IOException {
    RocksMemory.warnOfShortage();
    TableFiles before = TableFiles.list(directory);
    RocksTuning tuning = new RocksTuning(options.durability(), RocksMemory.of(options), damage);
    try {
      List<ColumnFamilyHandle> families = new ArrayList<>();
      RocksDB database =
          RocksDB.open(tuning.database, directory.toString(), descriptors(tuning), families);
      return new RocksTables(tuning, database, families);
    } catch (RocksDBException e) {
      tuning.close();
      if (e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace) {
        before.deleteNewer();
      }
      throw isDamage(e) ? damaged(directory, e) : new IOException(describe(directory, e), e);
    }
  }

  /** Opens a damaged directory read-only, despite corrupt tables and records of its logs. */
  static RocksTables openRemains(Path directory) throws IOException {
    NativeLibrary.load(directory);
    RocksTuning tuning =
        new RocksTuning(Durability.OS, RocksMemory.SMALL, WALRecoveryMode.SkipAnyCorruptedRecords);
    try {
      List<ColumnFamilyHandle> families = new ArrayList<>();
      // The key index, which is the last table, is not needed here.
      List<ColumnFamilyDescriptor> tables = descriptors(tuning).subList(0, Table.values().length);
      RocksDB database =
          RocksDB.openReadOnly(
              tuning.database.setParanoidChecks(false), directory.toString(), tables, families);
      return new RocksTables(tuning, database, families);
    } catch (RocksDBException e) {
      tuning.close();
      throw new IOException(describe(directory, e), e);
    }
  }

  private static List<ColumnFamilyDescriptor> descriptors(RocksTuning tuning) {
    List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    // RocksDB insists on a table named "default"; it stays empty.
    descriptors.add(
        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, tuning.table(Table.META)));
    for (Table table : Table.values()) {
      descriptors.add(new ColumnFamilyDescriptor(name(table), tuning.table(table)));
    }
    return descriptors;
  }

  static byte[] name(Table table) {
    return table.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
  }

  /** Whether a file is corrupt or missing, rather than locked or on a failing disk. */
  static boolean isDamage(RocksDBException e) {
    Status status = e.getStatus();
    return status != null && (status.getCode() == Status.Code.Corruption || isMissingFile(status));
  }

  /**
   * The message cannot tell, because the system translates it. The Java binding has no name for the
   * subcode PathNotFound, and the other nameless ones need a space limit or a remote file system.
   */
  private static boolean isMissingFile(Status status) {
    return status.getCode() == Status.Code.IOError
        && status.getSubCode() == Status.SubCode.Undefined;
  }

  /** Creates an exception that names the corrupt file and offset, if they can be found. */
  private static DamagedStorageException damaged(Path directory, RocksDBException e)
      throws IOException {
    String position =
        LogScan.findDamage(directory).map(found -> " (" + found.describe() + ")").orElse("");
    return new DamagedStorageException(
        "storage directory " + directory + " is damaged: " + e.getMessage() + position, e);
  }

  private static String describe(Path directory, RocksDBException e) {
    String message = String.valueOf(e.getMessage());
    boolean inUse =
        message.contains("lock hold by current process") || message.contains("While lock file");
    return inUse
        ? "storage directory " + directory + " is in use by another node: " + message
        : "storage directory " + directory + " cannot be opened: " + message;
  }

  Optional<Bytes> get(Table table, Bytes key) throws RocksDBException {
    return Optional.ofNullable(database.get(family(table), key.array())).map(Bytes::of);
  }

  Optional<Bytes> get(Table table, Snapshot moment, Bytes key) throws RocksDBException {
    try (ReadOptions options = new ReadOptions().setSnapshot(moment)) {
      return Optional.ofNullable(database.get(family(table), options, key.array())).map(Bytes::of);
    }
  }

  /**
   * Reads a row without the disk.
   *
   * @throws CacheMiss if that is not possible
   */
  Optional<Bytes> getCached(Table table, Bytes key) throws RocksDBException {
    // This tells a miss without an exception. It takes an error for an absence, which get does not.
    Holder<byte[]> found = new Holder<>();
    byte[] value;
    try {
      value =
          database.keyMayExist(family(table), key.array(), found)
              ? requireFound(found)
              : database.get(family(table), cacheOnly, key.array());
    } catch (RocksDBException e) {
      if (isMiss(e)) {
        throw new CacheMiss();
      }
      throw e;
    }
    // RocksDB may report "the key may exist" as an empty value.
    if (value != null && value.length == 0) {
      throw new CacheMiss();
    }
    return Optional.ofNullable(value).map(Bytes::of);
  }

  private static byte[] requireFound(Holder<byte[]> found) {
    if (found.getValue() == null) {
      throw new CacheMiss();
    }
    return found.getValue();
  }

  private static boolean isMiss(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
  }

  /** Visits rows without the disk. Returns the rest of the span if that ends the visit. */
  Optional<Span> visitCached(Table table, Span span, Predicate<Row> visitor)
      throws RocksDBException {
    Bytes[] last = new Bytes[1];
    Predicate<Row> tracking =
        row -> {
          last[0] = row.key();
          return visitor.test(row);
        };
    try {
      visit(table, null, ReadTier.BLOCK_CACHE_TIER, span, tracking);
      return Optional.empty();
    } catch (RocksDBException e) {
      if (isMiss(e)) {
        return Optional.of(last[0] == null ? span : span.after(last[0]));
      }
      throw e;
    }
  }

  /** Visits the rows of a snapshot, or without one the current rows. */
  void visit(Table table, @Nullable Snapshot moment, Span span, Predicate<Row> visitor)
      throws RocksDBException {
    visit(table, moment, ReadTier.READ_ALL_TIER, span, visitor);
  }

  private void visit(
      Table table, @Nullable Snapshot moment, ReadTier tier, Span span, Predicate<Row> visitor)
      throws RocksDBException {
    if (span.isEmpty()) {
      return;
    }
    try (ReadOptions options =
            new ReadOptions().setSnapshot(moment).setReadTier(tier).setFillCache(moment == null);
        Slice start = span.isDescending() ? new Slice(span.from().array()) : null;
        Slice end = new Slice(span.to().array());
        RocksIterator iterator =
            database.newIterator(family(table), bounded(options, start, end))) {
      if (span.isDescending()) {
        iterator.seekToLast();
      } else {
        iterator.seek(span.from().array());
      }
      while (iterator.isValid() && visitor.test(new IteratorRow(iterator))) {
        if (span.isDescending()) {
          iterator.prev();
        } else {
          iterator.next();
        }
      }
      iterator.status();
    }
  }

  private static ReadOptions bounded(ReadOptions options, @Nullable Slice start, Slice end) {
    return (start == null ? options : options.setIterateLowerBound(start))
        .setIterateUpperBound(end);
  }

  /** Takes a snapshot of the tables, which the caller must release. No write may be running. */
  Snapshot view() {
    Snapshot view = database.getSnapshot();
    openViews.add(view);
    return view;
  }

  void release(Snapshot view) {
    if (openViews.remove(view)) {
      database.releaseSnapshot(view);
    }
  }

  /** Writes changes atomically. */
  void write(List<Change> changes) throws RocksDBException {
    batch.clear();
    long bytes = 0;
    for (Change change : changes) {
      bytes += add(batch, change);
    }
    write(batch, bytes);
  }

  /** Sorts puts and removes of distinct rows, and writes them in several batches. */
  void writeSorted(List<Change> changes) throws RocksDBException {
    changes.sort(ROW_ORDER);
    Iterator<Change> left = changes.iterator();
    try (WriteBatch part = new WriteBatch()) {
      while (left.hasNext()) {
        part.clear();
        long bytes = 0;
        while (left.hasNext() && bytes < SORTED_BATCH_BYTES) {
          bytes += add(part, left.next());
        }
        write(part, bytes);
      }
    }
  }

  private static Bytes key(Change change) {
    return change instanceof Change.Put put ? put.key() : ((Change.Remove) change).key();
  }

  private void write(WriteBatch changes, long bytes) throws RocksDBException {
    writtenBytes.addAndGet(bytes);
    database.write(tuning.write, changes);
  }

  /** Adds a change to a batch, and returns the size of its row. */
  private int add(WriteBatch target, Change change) throws RocksDBException {
    ColumnFamilyHandle family = family(change.table());
    if (change instanceof Change.Put put) {
      target.put(family, put.key().array(), put.value().array());
      return put.key().size() + put.value().size();
    }
    if (change instanceof Change.Remove remove) {
      target.delete(family, remove.key().array());
      if (remove.table() == Table.KEYS) {
        keyDeletedAt = System.nanoTime();
        keyDeletes.incrementAndGet();
      }
      return remove.key().size();
    }
    Span span = ((Change.RemoveSpan) change).span();
    target.deleteRange(family, span.from().array(), span.to().array());
    return 0;
  }

  /** Returns the sequence number of the latest change, which also grows across restarts. */
  long sequence() {
    return database.getLatestSequenceNumber();
  }

  /** Makes all earlier writes durable. Thread-safe. */
  void sync() throws RocksDBException {
    database.syncWal();
  }

  /** Returns the total size of the rows written since opening. */
  long writtenBytes() {
    return writtenBytes.get();
  }

  /** Returns the size of the table files, and of the rows that are not in such a file yet. */
  long storedBytes() throws RocksDBException {
    return database.getAggregatedLongProperty("rocksdb.total-sst-files-size")
        + database.getAggregatedLongProperty("rocksdb.total-blob-file-size")
        + database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
  }

  long fileBytes(Table table) throws RocksDBException {
    return database.getLongProperty(family(table), "rocksdb.total-sst-files-size");
  }

  WriteThrottle.Backlog backlog() throws RocksDBException {
    long unflushedBytes = 0;
    int level0Files = 0;
    long uncompactedBytes = 0;
    for (ColumnFamilyHandle family : families.subList(1, families.size())) {
      unflushedBytes +=
          database.getLongProperty(family, "rocksdb.cur-size-all-mem-tables")
              - database.getLongProperty(family, "rocksdb.cur-size-active-mem-table");
      String files = database.getProperty(family, "rocksdb.num-files-at-level0");
      level0Files = Math.max(level0Files, Integer.parseInt(files));
      uncompactedBytes +=
          database.getLongProperty(family, "rocksdb.estimate-pending-compaction-bytes");
    }
    return new WriteThrottle.Backlog(unflushedBytes, level0Files, uncompactedBytes);
  }

  /** For tests, which pause its background work. */
  RocksDB database() {
    return database;
  }

  boolean hasOpenViews() {
    return !openViews.isEmpty();
  }

  /** Writes all memtables to files, and waits for that. */
  void flush() throws RocksDBException {
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
      database.flush(options, families);
    }
  }

  /**
   * Starts a flush of the key index after a burst of deletes, so that their markers get compacted.
   * RocksDB itself flushes only during further writes.
   */
  void flushIdleDeletes() throws RocksDBException {
    if (keyDeletes.get() >= RocksTuning.MANY_DELETES
        && System.nanoTime() - keyDeletedAt >= IDLE_NANOS) {
      keyDeletes.set(0);
      try (FlushOptions options =
          new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
        // Without a write-ahead log, batches stay atomic only if all tables are flushed together.
        database.flush(options, tuning.write.disableWAL() ? families : List.of(family(Table.KEYS)));
      }
    }
  }

  /**
   * Estimates by how many bytes some changes, which are not written yet, will shrink the records.
   * RocksDB itself learns that only in a compaction. Reads a sample from the disk.
   */
  long estimateShrinkage(List<Change> changes) throws RocksDBException {
    int interval = Math.max(1, Math.min(MAX_SAMPLE_INTERVAL, changes.size() / MIN_SAMPLES));
    long bytes = 0;
    for (Change change : changes) {
      if (change.table() == Table.RECORDS && ThreadLocalRandom.current().nextInt(interval) == 0) {
        Bytes key = key(change);
        int before = database.get(family(Table.RECORDS), key.array(), Bytes.EMPTY.array());
        int after = change instanceof Change.Put put ? put.value().size() : -key.size();
        bytes += before == RocksDB.NOT_FOUND ? 0 : Math.max(0, before - after);
      }
    }
    return bytes * interval;
  }

  /** The blob files, and those bytes in them that compactions have found to be obsolete. */
  record BlobFiles(long count, long bytes, long garbageBytes) {}

  BlobFiles blobFiles() throws RocksDBException {
    ColumnFamilyHandle records = family(Table.RECORDS);
    return new BlobFiles(
        database.getLongProperty(records, "rocksdb.num-blob-files"),
        database.getLongProperty(records, "rocksdb.live-blob-file-size"),
        database.getLongProperty(records, "rocksdb.live-blob-file-garbage-size"));
  }

  /** Makes compactions move the live rows out of this share of the blob files, oldest first. */
  void collectBlobs(double share) throws RocksDBException {
    database.setOptions(
        family(Table.RECORDS),
        MutableColumnFamilyOptions.builder()
            .setEnableBlobGarbageCollection(share > 0)
            .setBlobGarbageCollectionAgeCutoff(share)
            .build());
  }

  /** Compacts a whole table, and waits for that. */
  void compact(Table table, CompactRangeOptions options) throws RocksDBException {
    database.compactRange(family(table), null, null, options);
  }

  ColumnFamilyHandle family(Table table) {
    return switch (table) {
      case META -> families.get(1);
      case LOG -> families.get(2);
      case RECORDS -> families.get(3);
      case KEYS -> families.get(4);
    };
  }

  @Override
  public void close() {
    List.copyOf(openViews).forEach(this::release);
    batch.close();
    cacheOnly.close();
    families.forEach(ColumnFamilyHandle::close);
    database.close();
    tuning.close();
  }

  private record IteratorRow(RocksIterator iterator, Bytes key) implements Row {
    IteratorRow(RocksIterator iterator) {
      this(iterator, Bytes.of(iterator.key()));
    }

    @Override
    public Bytes value() {
      return Bytes.of(iterator.value());
    }
  }
}
