package io.kringle.storage;

import io.kringle.replication.ArcStorage;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The layout of arcs, logs and records in ordered tables, which Kringle's own engines share. An
 * engine adds how a table is read, and how changes are made.
 */
abstract class TableStorage implements ArcStorage {

  /** The value of a key. */
  abstract Optional<Bytes> get(Table table, Bytes key);

  /** Shows the rows of a span to a visitor, in order of their keys, until it has seen enough. */
  abstract void visit(Table table, Span span, RowVisitor visitor);

  @Override
  public final Batch batch() {
    return new ChangeBatch();
  }

  @Override
  public final List<Meta> metas() {
    List<Meta> metas = new ArrayList<>();
    visit(Table.META, Keys.metas(), row -> metas.add(new Meta(Keys.arcOf(row.key()), row.value())));
    return metas;
  }

  @Override
  public final List<LogEntry> log(long arc, long first, long last, int maxBytes) {
    if (first > last) {
      return List.of();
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

  /**
   * {@inheritDoc} A record counts with its id, its key and itself. After a place that is not on the
   * arc there is nothing.
   */
  @Override
  public final List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes) {
    return RecordScan.scan(
        (span, visitor) -> visit(Table.RECORDS, span, visitor), arc, after, maxBytes);
  }

  /**
   * {@inheritDoc} Exact on small arcs; on larger ones the density of a stretch at the start is
   * taken for that of the whole: see {@link RecordCount}.
   */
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
