package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.ring.Arc;
import io.kringle.storage.table.Change;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.RecordScan;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Holds the sorted tables of an in-memory storage. Not thread-safe. */
final class Tables {
  private static final Table[] TABLES = Table.values();

  private final Map<Table, MemoryTable> rows = new EnumMap<>(Table.class);
  private long sequence;

  Tables() {
    for (Table table : TABLES) {
      rows.put(table, new TreeTable());
    }
    rows.put(Table.LOG, new LogTable());
    rows.put(Table.RECORDS, new RecordTable(new TreeTable()));
  }

  /** Returns an independent copy. */
  Tables copy() {
    Tables copy = new Tables();
    rows.forEach((table, its) -> copy.rows.put(table, its.copy()));
    copy.sequence = sequence;
    return copy;
  }

  /** Returns a snapshot of the records. It copies them, so it suits small data only. */
  ArcStorage.View viewOfRecords() {
    MemoryTable then = rows(Table.RECORDS).copy();
    return new ArcStorage.View() {
      @Override
      public List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
        return RecordScan.scan(then::visit, arc, after, maxBytes);
      }

      @Override
      public void close() {}
    };
  }

  /** Returns the key of a random record; empty if there is none. */
  Optional<Bytes> anyRecord(RandomGenerator random) {
    List<Bytes> places = new ArrayList<>();
    Keys.records(Arc.CIRCLE)
        .forEach(span -> visit(Table.RECORDS, span, row -> places.add(row.key())));
    return places.isEmpty()
        ? Optional.empty()
        : Optional.of(places.get(random.nextInt(places.size())));
  }

  long heapBytes() {
    long bytes = 0;
    for (Table table : TABLES) {
      bytes += rows(table).heapBytes();
    }
    return bytes;
  }

  /** Returns the number of committed batches. */
  long sequence() {
    return sequence;
  }

  void commit(List<Change> changes) {
    sequence++;
    apply(changes);
  }

  void apply(List<Change> changes) {
    for (int i = 0; i < changes.size(); i++) {
      apply(changes.get(i));
    }
  }

  private void apply(Change change) {
    MemoryTable changed = rows(change.table());
    if (change instanceof Change.Put put) {
      changed.put(put.key(), put.value());
    } else if (change instanceof Change.Remove remove) {
      changed.remove(remove.key());
    } else if (change instanceof Change.RemoveSpan remove) {
      changed.remove(remove.span());
    }
  }

  Optional<Bytes> get(Table table, Bytes key) {
    return rows(table).get(key);
  }

  void visit(Table table, Span span, Predicate<Row> visitor) {
    rows(table).visit(span, visitor);
  }

  private MemoryTable rows(Table table) {
    return Objects.requireNonNull(rows.get(table));
  }
}
