package io.kringle.storage.rocks;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import io.kringle.storage.table.Table;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one write-back. They are sorted only when a scan needs them, because most are written
 * before that happens.
 */
final class DirtyRows {
  private final LazyIndex records = new LazyIndex();
  private final LazyIndex keys = new LazyIndex();

  /** The heap that the rows take, which the {@link RowCache} maintains. */
  long heapBytes;

  /** Adds a row that is not among these rows yet. */
  void add(CachedRow row) {
    index(row.table).rows.add(row);
  }

  void forEach(Consumer<CachedRow> action) {
    records.rows.forEach(action);
    keys.rows.forEach(action);
  }

  /**
   * Visits the stored rows of a span, as these rows change them.
   *
   * @param stored visits the stored rows of the span in its order
   */
  void visit(Table table, Span span, Consumer<Predicate<Row>> stored, Predicate<Row> visitor) {
    LazyIndex index = index(table);
    if (index.rows.isEmpty() || span.isEmpty()) {
      stored.accept(visitor);
      return;
    }
    Merge merge = new Merge(index.in(span), span.isDescending(), visitor);
    stored.accept(merge);
    merge.finish();
  }

  private LazyIndex index(Table table) {
    return table == Table.RECORDS ? records : keys;
  }

  private static final class LazyIndex {
    private final List<CachedRow> rows = new ArrayList<>();

    /** Holds a prefix of {@link #rows}. */
    private final NavigableMap<Bytes, CachedRow> sorted = new TreeMap<>(Keys.ORDER);

    Iterator<CachedRow> in(Span span) {
      for (CachedRow row : rows.subList(sorted.size(), rows.size())) {
        sorted.put(row.key, row);
      }
      return span.rowsOf(sorted).iterator();
    }
  }

  private record DirtyRow(Bytes key, Bytes value) implements Row {}

  /** Receives the stored rows, and passes them on together with the dirty ones. */
  private static final class Merge implements Predicate<Row> {
    private final Iterator<CachedRow> dirty;
    private final Predicate<Row> visitor;
    private final int direction;
    private @Nullable CachedRow next;
    private boolean wantsMore = true;

    Merge(Iterator<CachedRow> dirty, boolean isDescending, Predicate<Row> visitor) {
      this.direction = isDescending ? -1 : 1;
      this.dirty = dirty;
      this.visitor = visitor;
      this.next = dirty.hasNext() ? dirty.next() : null;
    }

    @Override
    public boolean test(Row stored) {
      while (wantsMore && next != null) {
        int order = direction * Integer.signum(Keys.ORDER.compare(next.key, stored.key()));
        if (order > 0) {
          break;
        }
        pass(next);
        if (order == 0) {
          return wantsMore;
        }
      }
      wantsMore = wantsMore && visitor.test(stored);
      return wantsMore;
    }

    /** Passes on the dirty rows after the last stored one. */
    void finish() {
      while (wantsMore && next != null) {
        pass(next);
      }
    }

    private void pass(CachedRow row) {
      wantsMore = row.value == null || visitor.test(new DirtyRow(row.key, row.value));
      next = dirty.hasNext() ? dirty.next() : null;
    }
  }
}
