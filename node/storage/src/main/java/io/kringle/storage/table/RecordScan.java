package io.kringle.storage.table;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.ring.Arc;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Reads the stored key-value records of a range of ids, in ring order. */
public final class RecordScan {

  private RecordScan() {}

  /** Reads records as {@link ArcStorage#scan} does. */
  public static List<StoredRecord> scan(
      BiConsumer<Span, Predicate<Row>> rows, Arc arc, Optional<RecordKey> after, int maxBytes) {
    List<StoredRecord> records = new ArrayList<>();
    ByteBudget budget = new ByteBudget(maxBytes);
    for (Span span : remaining(arc, after)) {
      if (budget.isSpent() && !records.isEmpty()) {
        break;
      }
      rows.accept(
          span,
          row -> {
            Bytes record = row.value();
            boolean fits = budget.spend(row.key().size() + record.size());
            if (fits || records.isEmpty()) {
              RecordKey position = Keys.recordKey(row.key());
              records.add(new StoredRecord(position.id(), position.key(), record));
            }
            return fits;
          });
    }
    return records;
  }

  /** Returns the spans of an arc that remain after a key. */
  private static List<Span> remaining(Arc arc, Optional<RecordKey> after) {
    List<Span> spans = Keys.records(arc);
    if (after.isEmpty()) {
      return spans;
    }
    if (!arc.contains(after.get().id())) {
      return new ArrayList<>();
    }
    Bytes position = Keys.record(after.get().id(), after.get().key());
    boolean pastTheFirst = Keys.ORDER.compare(position, spans.get(0).from()) < 0;
    List<Span> left = new ArrayList<>(spans.subList(pastTheFirst ? 1 : 0, spans.size()));
    left.set(0, left.get(0).after(position));
    return left;
  }
}
