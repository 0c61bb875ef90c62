package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Id;
import io.kringle.storage.table.Keys;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Stores records in memory, and keeps the items of each ledger (an append-only log) in a queue. An
 * append or a trim then needs no tree lookup, and an item is one object instead of seven.
 *
 * <p>Invariants: no queue is empty; {@code order} has the ids of the queues.
 */
final class RecordTable implements MemoryTable {
  private static final byte[] FIRST_ITEM = key(Id.ZERO, 0).array();
  private static final int NUMBER_AT = FIRST_ITEM.length - 2 * Long.BYTES;
  private static final int HEX_ID_AT = NUMBER_AT - Id.DIGITS;
  private static final long NO_ITEM = -1;

  private final TreeTable others;
  private final Map<Id, ItemQueue> ledgers = new HashMap<>();
  private final NavigableSet<Id> order = new TreeSet<>();
  private long itemBytes;

  private record Item(Bytes key, Bytes value) implements Row {}

  RecordTable(TreeTable others) {
    this.others = others;
  }

  private static Bytes key(Id ledger, long number) {
    return Keys.record(ledger, StorageKeys.ofItem(ledger, number));
  }

  private static Id id(Bytes key) {
    return Id.fromBytes(key.array(), 0);
  }

  /** Inverts {@link #key}; returns a negative number for every other key. */
  private static long number(Bytes bytes) {
    byte[] key = bytes.array();
    if (key.length != FIRST_ITEM.length
        || !Arrays.equals(key, Id.BYTES, HEX_ID_AT, FIRST_ITEM, Id.BYTES, HEX_ID_AT)) {
      return NO_ITEM;
    }
    for (int i = 0; i < Id.BYTES; i++) {
      if (hex(key, HEX_ID_AT + 2 * i, 2) != Byte.toUnsignedInt(key[i])) {
        return NO_ITEM;
      }
    }
    return hex(key, NUMBER_AT, 2 * Long.BYTES);
  }

  private static long hex(byte[] key, int at, int digits) {
    long value = 0;
    for (int i = at; i < at + digits; i++) {
      boolean isDecimal = key[i] >= '0' && key[i] <= '9';
      if (!isDecimal && (key[i] < 'a' || key[i] > 'f')) {
        return NO_ITEM;
      }
      value = value << Id.DIGIT_BITS | (isDecimal ? key[i] - '0' : key[i] - 'a' + 10);
    }
    return value;
  }

  @Override
  public RecordTable copy() {
    RecordTable copy = new RecordTable(others.copy());
    ledgers.forEach((id, items) -> copy.ledgers.put(id, items.copy()));
    copy.order.addAll(order);
    copy.itemBytes = itemBytes;
    return copy;
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    long number = number(key);
    if (number < 0) {
      return others.get(key);
    }
    ItemQueue items = ledgers.get(id(key));
    int at = items == null ? -1 : items.find(number);
    return items == null || at < 0 ? Optional.empty() : Optional.of(Bytes.of(items.value(at)));
  }

  @Override
  public void put(Bytes key, Bytes value) {
    long number = number(key);
    if (number < 0) {
      others.put(key, value);
      return;
    }
    Id id = id(key);
    ItemQueue items = ledgers.computeIfAbsent(id, none -> new ItemQueue());
    if (items.size() == 0) {
      order.add(id);
    }
    remove(items, number);
    items.insert(-1 - items.find(number), number, value.array());
    itemBytes += HeapUsage.ofLogEntry(value);
  }

  @Override
  public void remove(Bytes key) {
    long number = number(key);
    if (number < 0) {
      others.remove(key);
      return;
    }
    Id id = id(key);
    ItemQueue items = ledgers.get(id);
    if (items != null) {
      remove(items, number);
      if (items.size() == 0) {
        ledgers.remove(id);
        order.remove(id);
      }
    }
  }

  private void remove(ItemQueue items, long number) {
    int at = items.find(number);
    if (at >= 0) {
      itemBytes -= HeapUsage.ofLogEntry(Bytes.of(items.value(at)));
      items.remove(at);
    }
  }

  @Override
  public void remove(Span span) {
    others.remove(span);
    List<Bytes> keys = new ArrayList<>();
    new Cursor(span.from()).visitBefore(span.to(), row -> keys.add(row.key()));
    keys.forEach(this::remove);
  }

  @Override
  public void visit(Span span, Predicate<Row> visitor) {
    Cursor items = new Cursor(span.from());
    others.visit(span, row -> items.visitBefore(row.key(), visitor) && items.pass(row, visitor));
    items.visitBefore(span.to(), visitor);
  }

  @Override
  public long heapBytes() {
    return others.heapBytes() + itemBytes + HeapUsage.ofQueues(ledgers.size());
  }

  /** Visits the items of all ledgers in key order, until the visitor returns false. */
  private final class Cursor {
    private final Iterator<Id> later;
    private Id ledger;
    private ItemQueue items = new ItemQueue();
    private int at;
    private boolean proceeds = true;

    Cursor(Bytes from) {
      ledger = id(from);
      later = order.tailSet(ledger, false).iterator();
      items = ledgers.getOrDefault(ledger, items);
      int end = items.size();
      while (at < end) {
        int middle = (at + end) >>> 1;
        if (Keys.ORDER.compare(key(ledger, items.number(middle)), from) < 0) {
          at = middle + 1;
        } else {
          end = middle;
        }
      }
    }

    boolean pass(Row row, Predicate<Row> visitor) {
      proceeds = visitor.test(row);
      return proceeds;
    }

    boolean visitBefore(Bytes end, Predicate<Row> visitor) {
      while (proceeds && hasNext() && ledger.compareTo(id(end)) <= 0) {
        Bytes key = key(ledger, items.number(at));
        if (Keys.ORDER.compare(key, end) >= 0) {
          break;
        }
        pass(new Item(key, Bytes.of(items.value(at++))), visitor);
      }
      return proceeds;
    }

    private boolean hasNext() {
      if (at == items.size() && later.hasNext()) {
        ledger = later.next();
        items = Objects.requireNonNull(ledgers.get(ledger));
        at = 0;
      }
      return at < items.size();
    }
  }
}
