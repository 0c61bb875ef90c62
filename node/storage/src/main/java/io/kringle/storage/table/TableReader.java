package io.kringle.storage.table;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.StorageReader;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads logs, records and the key index from sorted tables. */
public abstract class TableReader implements StorageReader {
  protected abstract Optional<Bytes> get(Table table, Bytes key);

  /** Visits the rows of a span in key order, until the visitor returns false. */
  protected abstract void visit(Table table, Span span, Predicate<Row> visitor);

  @Override
  public final List<LogEntry> log(long arc, long first, long last, int maxBytes) {
    if (first > last) {
      return new ArrayList<>();
    }
    List<LogEntry> entries = new ArrayList<>();
    ByteBudget budget = new ByteBudget(maxBytes);
    visit(
        Table.LOG,
        Keys.logs(arc, first, last),
        row -> {
          Bytes entry = row.value();
          boolean fits = budget.spend(entry.size());
          if (fits || entries.isEmpty()) {
            entries.add(new LogEntry(Keys.indexOf(row.key()), entry));
          }
          return fits;
        });
    return entries;
  }

  @Override
  public final Optional<Bytes> record(Id id, String key) {
    return get(Table.RECORDS, Keys.record(id, key));
  }

  /** {@inheritDoc} Returns nothing if {@code after} is not on the arc. */
  @Override
  public final List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
    return RecordScan.scan(
        (span, visitor) -> visit(Table.RECORDS, span, visitor), arc, after, maxBytes);
  }

  @Override
  public final void index(String prefix, String from, IndexVisitor visitor) {
    index(Keys.indexed(prefix, from), visitor);
  }

  @Override
  public final void index(KeyRange range, IndexVisitor visitor) {
    index(
        new Span(Keys.indexed(range.from()), Keys.indexed(range.to()), range.isDescending()),
        visitor);
  }

  private void index(Span span, IndexVisitor visitor) {
    visit(Table.KEYS, span, row -> visitor.visit(row.key().toUtf8(), Keys.expiryOf(row.value())));
  }

  /** {@inheritDoc} Exact on small arcs, and sampled on larger ones: see {@link RecordCount}. */
  @Override
  public final long count(Arc arc) {
    RecordCount count = new RecordCount(arc);
    for (Span span : Keys.records(arc)) {
      if (count.wantsMore()) {
        visit(Table.RECORDS, span, count::add);
      }
    }
    return count.estimate();
  }
}
