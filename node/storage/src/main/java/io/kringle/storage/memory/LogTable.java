package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores Raft log entries in memory, in pages of consecutive entries, so that an append needs no
 * tree lookup and no object of its own.
 *
 * <p>Invariant: no page is empty.
 */
final class LogTable implements MemoryTable {
  private final NavigableMap<Position, Page> pages = new TreeMap<>();

  /** Caches the last lookup, as the next one usually hits the same page. */
  private long latestArc;

  private long latestNumber = -1;

  private @Nullable Page latest;
  private long heapBytes;

  /** The position of an entry; for a page, {@code index} is the page number. */
  private record Position(long arc, long index) implements Comparable<Position> {
    static Position of(Bytes key) {
      return new Position(Keys.arcOf(key), Keys.indexOf(key));
    }

    /** Returns the first position at or after a bound, even one from {@code justAfter}. */
    static Position from(Bytes bound) {
      Position position = of(bound);
      return bound.size() > Keys.LOG_BYTES
          ? new Position(position.arc, position.index + 1)
          : position;
    }

    Position page() {
      return new Position(arc, index >>> Page.BITS);
    }

    int inPage() {
      return (int) index & (Page.SIZE - 1);
    }

    @Override
    public int compareTo(Position other) {
      int arcs = Long.compareUnsigned(arc, other.arc);
      return arcs == 0 ? Long.compareUnsigned(index, other.index) : arcs;
    }
  }

  private static final class Page {
    static final int BITS = 7;
    static final int SIZE = 1 << BITS;

    final @Nullable Bytes[] entries;
    int count;

    Page() {
      this.entries = new Bytes[SIZE];
    }

    Page(Page other) {
      this.entries = other.entries.clone();
      this.count = other.count;
    }

    /** Returns the change in heap usage. */
    long set(int at, @Nullable Bytes entry) {
      Bytes previous = entries[at];
      count += (entry == null ? 0 : 1) - (previous == null ? 0 : 1);
      entries[at] = entry;
      return (entry == null ? 0 : HeapUsage.ofLogEntry(entry))
          - (previous == null ? 0 : HeapUsage.ofLogEntry(previous));
    }
  }

  private record Entry(long arc, long index, Bytes value) implements Row {
    @Override
    public Bytes key() {
      return Keys.log(arc, index);
    }
  }

  private @Nullable Page find(Bytes key) {
    long arc = Keys.arcOf(key);
    long number = Keys.indexOf(key) >>> Page.BITS;
    if (arc != latestArc || number != latestNumber) {
      latestArc = arc;
      latestNumber = number;
      latest = pages.get(new Position(arc, number));
    }
    return latest;
  }

  private static int inPage(Bytes key) {
    return (int) Keys.indexOf(key) & (Page.SIZE - 1);
  }

  @Override
  public LogTable copy() {
    LogTable copy = new LogTable();
    pages.forEach((position, page) -> copy.pages.put(position, new Page(page)));
    copy.heapBytes = heapBytes;
    return copy;
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    Page page = find(key);
    return page == null ? Optional.empty() : Optional.ofNullable(page.entries[inPage(key)]);
  }

  @Override
  public void put(Bytes key, Bytes value) {
    Page page = find(key);
    if (page == null) {
      page = new Page();
      pages.put(Position.of(key).page(), page);
      latest = page;
    }
    heapBytes += page.set(inPage(key), value);
  }

  @Override
  public void remove(Bytes key) {
    Page page = find(key);
    if (page != null) {
      heapBytes += page.set(inPage(key), null);
      if (page.count == 0) {
        pages.remove(Position.of(key).page());
        latest = null;
      }
    }
  }

  @Override
  public void remove(Span span) {
    Position from = Position.from(span.from());
    Position to = Position.from(span.to());
    Iterator<Map.Entry<Position, Page>> within =
        pages.subMap(from.page(), true, to.page(), true).entrySet().iterator();
    while (within.hasNext()) {
      Map.Entry<Position, Page> each = within.next();
      int end = each.getKey().equals(to.page()) ? to.inPage() : Page.SIZE;
      for (int i = each.getKey().equals(from.page()) ? from.inPage() : 0; i < end; i++) {
        heapBytes += each.getValue().set(i, null);
      }
      if (each.getValue().count == 0) {
        within.remove();
      }
    }
    latestNumber = -1;
  }

  @Override
  public void visit(Span span, Predicate<Row> visitor) {
    if (span.isEmpty()) {
      return;
    }
    Position from = Position.from(span.from());
    Position to = Position.from(span.to());
    for (Map.Entry<Position, Page> each :
        pages.subMap(from.page(), true, to.page(), true).entrySet()) {
      Position at = each.getKey();
      int first = at.equals(from.page()) ? from.inPage() : 0;
      int end = at.equals(to.page()) ? to.inPage() : Page.SIZE;
      for (int i = first; i < end; i++) {
        Bytes entry = each.getValue().entries[i];
        if (entry != null && !visitor.test(new Entry(at.arc, (at.index << Page.BITS) + i, entry))) {
          return;
        }
      }
    }
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }
}
