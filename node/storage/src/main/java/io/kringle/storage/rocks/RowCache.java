package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the records that were recently read, and the dirty rows: the changes of records and of the
 * key index that RocksDB does not have yet. Not thread-safe.
 *
 * <p>Rows are evicted by the CLOCK algorithm, so a hit needs no reordering.
 *
 * <p>Invariants: a cached row has the latest value of its key; it is dirty, in the eviction queue,
 * or both; only dirty rows may take the cache beyond its capacity.
 */
final class RowCache {
  /** A read does not cache a larger record: copying it costs more than finding it. */
  static final int MAX_RECORD_BYTES = 64 * 1024;

  private final long capacityBytes;
  private final Map<Bytes, CachedRow> records = new HashMap<>();
  private final Map<Bytes, CachedRow> keys = new HashMap<>();
  private final Deque<CachedRow> evictionQueue = new ArrayDeque<>();

  /** The rows that wait for the next write-back, and those of the running one. */
  private DirtyRows waiting = new DirtyRows();

  private DirtyRows writing = new DirtyRows();
  private long heapBytes;
  private long version;

  RowCache(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  long capacityBytes() {
    return capacityBytes;
  }

  /** Returns what the cache knows of a record, or null. */
  @Nullable CachedRow find(Bytes key) {
    CachedRow row = records.get(key);
    if (row != null) {
      row.isReferenced = true;
      if (!row.isQueued && isSmall(row.value)) {
        enqueue(row);
      }
    }
    return row;
  }

  /** Returns a number that changes whenever a record read from RocksDB may have become stale. */
  long version() {
    return version;
  }

  /**
   * Caches a record or its absence, unless the cache may know better.
   *
   * @param versionBefore the {@link #version} before the read from RocksDB began
   */
  void loaded(Bytes key, Optional<Bytes> record, long versionBefore) {
    Bytes value = record.orElse(null);
    if (versionBefore != version || !isSmall(value)) {
      return;
    }
    CachedRow row = findOrAdd(Table.RECORDS, key);
    if (row.isUnused()) {
      set(row, value);
      enqueue(row);
      evict();
    }
  }

  /** Makes rows dirty, and returns their size. Takes only puts and removes of records and keys. */
  long change(List<Change> changes) {
    long bytes = 0;
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      bytes +=
          change instanceof Change.Put put
              ? change(put.table(), put.key(), put.value())
              : change(change.table(), ((Change.Remove) change).key(), null);
    }
    evict();
    return bytes;
  }

  private int change(Table table, Bytes key, @Nullable Bytes value) {
    CachedRow row = findOrAdd(table, key);
    if (waiting.equals(row.dirtyIn)) {
      waiting.heapBytes -= row.heapBytes();
    } else {
      row.dirtyIn = waiting;
      waiting.add(row);
    }
    // Most new items of collections and ledgers are never read, and must not push the others out.
    row.isReferenced &= row.value != null;
    set(row, value);
    waiting.heapBytes += row.heapBytes();
    return row.heapBytes();
  }

  /** Takes note of changes that went straight to RocksDB. No row may be dirty. */
  void committed(List<Change> changes) {
    for (Change change : changes) {
      if (change.table() != Table.RECORDS) {
        continue;
      }
      version++;
      if (change instanceof Change.Put put) {
        setIfCached(put.key(), put.value());
      } else if (change instanceof Change.Remove remove) {
        setIfCached(remove.key(), null);
      } else if (change instanceof Change.RemoveSpan remove) {
        evictionQueue.stream()
            .filter(row -> remove.span().contains(row.key))
            .forEach(row -> set(row, null));
      }
    }
    evict();
  }

  private void setIfCached(Bytes key, @Nullable Bytes value) {
    CachedRow row = records.get(key);
    if (row != null) {
      set(row, value);
    }
  }

  /**
   * Visits the rows of a span, including the dirty ones.
   *
   * @param stored visits the rows of the span that RocksDB has
   */
  void visit(Table table, Span span, Consumer<Predicate<Row>> stored, Predicate<Row> visitor) {
    if (table == Table.RECORDS || table == Table.KEYS) {
      waiting.visit(table, span, older -> writing.visit(table, span, stored, older), visitor);
    } else {
      stored.accept(visitor);
    }
  }

  /** Returns whether a row that RocksDB has is known to be deleted. */
  boolean isDeleted(Table table, Bytes key) {
    CachedRow row = table == Table.RECORDS || table == Table.KEYS ? rows(table).get(key) : null;
    return row != null && row.value == null;
  }

  /** Returns one change for each waiting row. The previous write-back must have ended. */
  List<Change> beginWriteBack() {
    writing = waiting;
    waiting = new DirtyRows();
    List<Change> changes = new ArrayList<>();
    writing.forEach(row -> changes.add(row.change()));
    return changes;
  }

  /** Takes note that RocksDB has the changes from {@link #beginWriteBack}. */
  void endWriteBack() {
    version++;
    writing.forEach(row -> {
      if (writing.equals(row.dirtyIn)) {
        row.dirtyIn = null;
        dropIfUnused(row);
      }
    });
    writing = new DirtyRows();
  }

  /** Returns the size of the dirty rows that wait for the next write-back. */
  long waitingBytes() {
    return waiting.heapBytes;
  }

  long dirtyBytes() {
    return waiting.heapBytes + writing.heapBytes;
  }

  static boolean isSmall(@Nullable Bytes value) {
    return value == null || value.size() <= MAX_RECORD_BYTES;
  }

  private Map<Bytes, CachedRow> rows(Table table) {
    return table == Table.RECORDS ? records : keys;
  }

  /** Returns the row of a key. A new row is unused, which the caller must change. */
  private CachedRow findOrAdd(Table table, Bytes key) {
    CachedRow row =
        table == Table.RECORDS
            ? records.computeIfAbsent(key, added -> new CachedRow(Table.RECORDS, added))
            : keys.computeIfAbsent(key, added -> new CachedRow(Table.KEYS, added));
    if (row.isUnused()) {
      heapBytes += row.heapBytes();
    }
    return row;
  }

  private void set(CachedRow row, @Nullable Bytes value) {
    heapBytes -= row.heapBytes();
    row.value = value;
    heapBytes += row.heapBytes();
  }

  private void enqueue(CachedRow row) {
    row.isQueued = true;
    evictionQueue.add(row);
  }

  private void evict() {
    while (heapBytes > capacityBytes && !evictionQueue.isEmpty()) {
      CachedRow row = evictionQueue.remove();
      if (row.isReferenced) {
        row.isReferenced = false;
        evictionQueue.add(row);
      } else {
        row.isQueued = false;
        dropIfUnused(row);
      }
    }
  }

  private void dropIfUnused(CachedRow row) {
    if (row.isUnused()) {
      rows(row.table).remove(row.key);
      heapBytes -= row.heapBytes();
    }
  }
}
