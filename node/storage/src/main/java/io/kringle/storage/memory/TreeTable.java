package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory table that keeps its rows in a sorted tree, with a hash index for lookups by key. A
 * tree lookup would compare a dozen keys. The first lookup builds the index; a table that is only
 * scanned has none.
 *
 * <p>Invariant: the index, if present, has the cells of the tree.
 */
final class TreeTable implements MemoryTable {
  private final NavigableMap<Bytes, MutableRow> inOrder = new TreeMap<>(Keys.ORDER);
  private @Nullable Map<Bytes, MutableRow> index;
  private long heapBytes;

  private static final class MutableRow implements Row {
    private final Bytes key;
    private Bytes value;

    MutableRow(Bytes key, Bytes value) {
      this.key = key;
      this.value = value;
    }

    @Override
    public Bytes key() {
      return key;
    }

    @Override
    public Bytes value() {
      return value;
    }
  }

  @Override
  public TreeTable copy() {
    TreeTable copy = new TreeTable();
    // Copying between maps with the same comparator compares no keys.
    copy.inOrder.putAll(inOrder);
    copy.inOrder.replaceAll((key, cell) -> new MutableRow(key, cell.value));
    copy.heapBytes = heapBytes;
    return copy;
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    Map<Bytes, MutableRow> cells = index;
    if (cells == null) {
      cells = new HashMap<>(inOrder);
      index = cells;
    }
    return Optional.ofNullable(cells.get(key)).map(MutableRow::value);
  }

  @Override
  public void put(Bytes key, Bytes value) {
    MutableRow known = index == null ? inOrder.get(key) : index.get(key);
    heapBytes += HeapUsage.ofRow(key, value);
    if (known != null) {
      release(known);
      known.value = value;
      return;
    }
    MutableRow cell = new MutableRow(key, value);
    inOrder.put(key, cell);
    if (index != null) {
      index.put(key, cell);
    }
  }

  @Override
  public void remove(Bytes key) {
    if (index == null || index.remove(key) != null) {
      release(inOrder.remove(key));
    }
  }

  @Override
  public void remove(Span span) {
    Iterator<MutableRow> cells = inOrder.subMap(span.from(), span.to()).values().iterator();
    while (cells.hasNext()) {
      MutableRow cell = cells.next();
      if (index != null) {
        index.remove(cell.key);
      }
      release(cell);
      cells.remove();
    }
  }

  private void release(@Nullable MutableRow cell) {
    if (cell != null) {
      heapBytes -= HeapUsage.ofRow(cell.key, cell.value);
    }
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  @Override
  public void visit(Span span, Predicate<Row> visitor) {
    if (span.isEmpty()) {
      return;
    }
    for (MutableRow cell : span.rowsOf(inOrder)) {
      if (!visitor.test(cell)) {
        return;
      }
    }
  }
}
