package io.kringle.storage;

import io.kringle.ring.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The records that were read last. Each write reads its record at each replica, and RocksDB
 * searches its memtable for that: a fifth of the processor time of a put.
 *
 * <p>Records move from {@code recent} to {@code older} all at once, and leave with it unless they
 * are asked for meanwhile. So a look-up changes nothing in order to keep an order.
 *
 * <p>Invariants: the younger of the two that are here under one key is the record in the tables;
 * both generations have {@value #MAX_BYTES} bytes at the most.
 */
final class RecordCache {
  private static final int MAX_BYTES = 8 << 20;

  /** Larger ones are not kept: reading them costs more than finding them. */
  private static final int MAX_RECORD_BYTES = 16 * 1024;

  private static final int OVERHEAD = 100;

  private Map<Bytes, Bytes> recent = new HashMap<>();
  private Map<Bytes, Bytes> older = new HashMap<>();

  /** Of what was added to {@code recent}, also where it took the place of something. */
  private int recentBytes;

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

  /** This is the record in the tables. */
  void read(Bytes key, Bytes record) {
    if (record.size() > MAX_RECORD_BYTES) {
      remove(key);
      return;
    }
    recent.put(key, record);
    recentBytes += key.size() + record.size() + OVERHEAD;
    if (recentBytes > MAX_BYTES) {
      older = recent;
      recent = new HashMap<>();
      recentBytes = 0;
    }
  }

  /** These changes were made to the tables. */
  void written(List<Change> changes) {
    for (Change change : changes) {
      if (change.table() != Table.RECORDS) {
        continue;
      }
      if (change instanceof Change.Put put) {
        // Most items of item collections and ledgers are never read, and would push the others out.
        if (recent.containsKey(put.key()) || older.containsKey(put.key())) {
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
    recent.remove(key);
    older.remove(key);
  }
}
