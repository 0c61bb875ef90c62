package io.kringle.storage.table;

import io.kringle.common.Bytes;
import java.util.Collection;
import java.util.NavigableMap;

/**
 * A contiguous range of storage keys, with an inclusive start and an exclusive end. Only a span of
 * the key index can be visited in descending order.
 */
public record Span(Bytes from, Bytes to, boolean isDescending) {
  public Span(Bytes from, Bytes to) {
    this(from, to, false);
  }

  public boolean isEmpty() {
    return Keys.ORDER.compare(from, to) >= 0;
  }

  public boolean contains(Bytes key) {
    return Keys.ORDER.compare(from, key) <= 0 && Keys.ORDER.compare(key, to) < 0;
  }

  /** Returns the rows of a table that lie in this span, in its order. It must not be empty. */
  public <V> Collection<V> rowsOf(NavigableMap<Bytes, V> table) {
    NavigableMap<Bytes, V> rows = table.subMap(from, true, to, false);
    return (isDescending ? rows.descendingMap() : rows).values();
  }

  /** Returns the part that a visit reaches after {@code key}, which may be empty. */
  public Span after(Bytes key) {
    if (isDescending) {
      return Keys.ORDER.compare(key, to) < 0 ? new Span(from, key, true) : this;
    }
    Bytes next = Keys.justAfter(key);
    return Keys.ORDER.compare(next, from) > 0 ? new Span(next, to) : this;
  }
}
