package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Caches the key-value records that were recently read from storage. Each write reads its record at
 * each replica, and that memtable search costs a fifth of the CPU time of a put.
 *
 * <p>Records move from {@code recent} to {@code older} in bulk, and are evicted with {@code older}
 * unless they are read meanwhile. So a hit needs no reordering.
 *
 * <p>Invariants: the newer cached value of a key equals the stored record; each generation has at
 * most {@value #MAX_BYTES} bytes.
 */
final class RecordCache {
  private static final int MAX_BYTES = 8 << 20;

  /** Larger records are not cached: reading them costs more than finding them. */
  private static final int MAX_RECORD_BYTES = 16 * 1024;

  private static final int OVERHEAD = 100;

  /** Stands for the absence of a record, which a dry run and its step both look up. */
  static final Bytes ABSENT = Bytes.of(new byte[1]);

  private Map<Bytes, Bytes> recent = new HashMap<>();
  private Map<Bytes, Bytes> older = new HashMap<>();

  /** Counts an overwritten record once, so that writes alone do not evict records that fit. */
  private int recentBytes;

  // Justification: a record may have the same content as the marker.
  @SuppressWarnings("ReferenceEquality")
  static boolean isAbsent(@Nullable Bytes cached) {
    return cached == ABSENT;
  }

  Optional<Bytes> find(Bytes key) {
    Bytes record = recent.get(key);
    if (record != null) {
      return Optional.of(record);
    }
    @Nullable Bytes old = older.remove(key);
    if (old != null) {
      read(key, old);
    }
    return Optional.ofNullable(old);
  }

  /** Caches a record that equals the stored one. */
  void read(Bytes key, Bytes record) {
    if (record.size() > MAX_RECORD_BYTES) {
      remove(key);
      return;
    }
    Bytes replaced = recent.put(key, record);
    recentBytes += bytes(key, record) - bytes(key, replaced);
    if (recentBytes > MAX_BYTES) {
      older = recent;
      recent = new HashMap<>();
      recentBytes = 0;
    }
  }

  /** Updates the cache after a write. */
  void written(List<Change> changes) {
    for (Change change : changes) {
      if (change.table() != Table.RECORDS) {
        continue;
      }
      if (change instanceof Change.Put put) {
        // Most items of item collections and ledgers are never read, and would push the others out.
        Bytes before = recent.get(put.key());
        before = before == null ? older.get(put.key()) : before;
        if (isAbsent(before)) {
          remove(put.key());
        } else if (before != null) {
          read(put.key(), put.value());
        }
      } else if (change instanceof Change.Remove remove) {
        remove(remove.key());
      } else {
        recent.clear();
        older.clear();
        recentBytes = 0;
      }
    }
  }

  private void remove(Bytes key) {
    recentBytes -= bytes(key, recent.remove(key));
    older.remove(key);
  }

  private static int bytes(Bytes key, @Nullable Bytes record) {
    return record == null ? 0 : key.size() + record.size() + OVERHEAD;
  }
}
