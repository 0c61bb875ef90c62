package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Table;
import org.jspecify.annotations.Nullable;

/** A row of the {@link RowCache}, or the absence of one. Only the node's thread uses it. */
final class CachedRow {
  /** The heap that a row takes besides its key and value. */
  private static final int OVERHEAD_BYTES = 160;

  final Table table;
  final Bytes key;

  /** The latest value; null if the row is absent. */
  @Nullable Bytes value;

  /** The rows with which the latest value will be written; null once RocksDB has that value. */
  @Nullable DirtyRows dirtyIn;

  /** Whether the row is in the eviction queue. Other rows leave the cache once they are written. */
  boolean isQueued;

  /** Whether the row was read since it joined the end of that queue. */
  boolean isReferenced;

  CachedRow(Table table, Bytes key) {
    this.table = table;
    this.key = key;
  }

  boolean isUnused() {
    return dirtyIn == null && !isQueued;
  }

  int heapBytes() {
    return OVERHEAD_BYTES + key.size() + (value == null ? 0 : value.size());
  }

  /** Returns the change that stores the latest value. */
  Change change() {
    return value == null ? new Change.Remove(table, key) : new Change.Put(table, key, value);
  }
}
