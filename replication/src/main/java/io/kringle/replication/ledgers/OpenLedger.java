package io.kringle.replication.ledgers;

import io.kringle.Retention;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The leader's cache for one ledger (an append-only log). It holds the operation ids of the last
 * {@value #DEDUP_WINDOW} items, to deduplicate, and the sizes of the oldest, to trim.
 */
final class OpenLedger {
  private static final int DEDUP_WINDOW = 1_024;

  /** The maximum number of items that one entry trims, rounded up to a whole batch. */
  static final int MAX_TRIM = 1_024;

  /**
   * Appends trim single items in steps of up to this many bytes, {@link LedgerMachine#MAX_UNREAD}
   * items, and an eighth of the retention. Replicas then read per step, not per item.
   */
  private static final int STEP_BYTES = 32 * 1024;

  private static final int STEPS_PER_RETENTION = 8;

  private static final int OWN_BYTES = 512;
  private static final int OPERATION_BYTES = 128;

  private final LedgerReader reader;
  private final Id id;
  private final Map<OpId, Known> byOperation = new LinkedHashMap<>();

  /** The batch or step that was last checked against the retention. */
  private Optional<Oldest> oldest = Optional.empty();

  /** Applied or proposed entries trim the items before this one, so each item is checked once. */
  private long leaving;

  /** The log index of the last item whose operation id is forgotten. */
  private long forgotten;

  /** The proposed items, by entry; the first entries may already be applied. */
  private final Deque<InFlight> inFlight = new ArrayDeque<>();

  private int itemsInFlight;
  private long bytesInFlight;

  /** The arc's time of the newest item. */
  private long newest;

  private long expiresAt;

  private record InFlight(long index, int items, int bytes) {}

  private record Known(long sequence, long index) {}

  private record Oldest(long first, boolean isStep, long last, long beginOfLast, long time) {}

  private OpenLedger(LedgerReader reader, Id id, long forgotten) {
    this.reader = reader;
    this.id = id;
    this.forgotten = forgotten;
  }

  /** Rebuilds the state from the stored items; empty if one is corrupt. */
  static Optional<OpenLedger> read(LedgerReader reader, Id id) {
    Optional<LedgerHead> found = reader.head(id);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    LedgerHead head = found.get();
    OpenLedger ledger = new OpenLedger(reader, id, head.forgotten());
    long first = Math.max(head.first(), head.last() + 1 - DEDUP_WINDOW);
    long next = Math.max(head.first(), first - 1);
    while (next <= head.last()) {
      Optional<LedgerItems> items = reader.items(id, head, next);
      if (items.isEmpty()) {
        return Optional.empty();
      }
      ledger.remember(items.get());
      next = items.get().last() + 1;
    }
    return Optional.of(ledger);
  }

  /** Returns a copy of what {@link #firstToKeep} depends on, for a dry run. */
  OpenLedger copy(LedgerReader dryRun) {
    OpenLedger copy = new OpenLedger(dryRun, id, forgotten);
    copy.oldest = oldest;
    copy.leaving = leaving;
    copy.itemsInFlight = itemsInFlight;
    copy.bytesInFlight = bytesInFlight;
    return copy;
  }

  /** Estimates the heap of this state. */
  long heapBytes() {
    return OWN_BYTES + (long) OPERATION_BYTES * byOperation.size();
  }

  private void remember(LedgerItems items) {
    newest = items.time();
    long sequence = items.first();
    for (OpId op : items.ops()) {
      byOperation.put(op, new Known(sequence, items.index()));
      sequence++;
    }
    while (byOperation.size() > DEDUP_WINDOW) {
      Iterator<Known> eldest = byOperation.values().iterator();
      forgotten = eldest.next().index();
      eldest.remove();
    }
  }

  /** Returns the item that an operation has appended, if it is remembered. */
  Optional<Long> sequenceOf(OpId op) {
    return Optional.ofNullable(byOperation.get(op)).map(Known::sequence);
  }

  /** Whether an operation that started at log index {@code born} may have been forgotten. */
  boolean mayForget(long born) {
    return forgotten > born;
  }

  /** Records a proposed append, which also trims the items before {@code first}. */
  void proposed(long index, int items, int bytes, long first) {
    leaving = Math.max(leaving, first);
    inFlight.add(new InFlight(index, items, bytes));
    itemsInFlight += items;
    bytesInFlight += bytes;
  }

  void added(LedgerItems items) {
    applied(items.index());
    remember(items);
  }

  /** Drops the in-flight entries up to {@code index}, including those that appended nothing. */
  private void applied(long index) {
    while (!inFlight.isEmpty() && inFlight.peekFirst().index() <= index) {
      InFlight applied = inFlight.removeFirst();
      itemsInFlight -= applied.items();
      bytesInFlight -= applied.bytes();
    }
  }

  /**
   * Returns the first item to retain after these additions, counting items in flight. A batch or a
   * step is trimmed once its last item may be. Corrupt items are detected when they are read.
   */
  long firstToKeep(long now, int moreItems, int moreBytes) {
    Optional<LedgerHead> found = reader.head(id);
    if (found.isEmpty()) {
      return 0;
    }
    LedgerHead head = found.get();
    applied(Math.max(head.index(), reader.applied()));
    Retention bounds = head.retention();
    long last = head.last() + itemsInFlight + moreItems;
    long end = head.total() + bytesInFlight + moreBytes;
    long first = Math.max(head.first(), leaving);
    expiresAt = first > last ? 0 : expiry(moreItems + itemsInFlight > 0 ? now : newest, bounds);
    long max = first + MAX_TRIM;
    while (first <= head.last() && first < max) {
      Optional<Oldest> beyond =
          oldest(head, first, moreItems > 0)
              .filter(
                  each ->
                      last - each.last() >= bounds.items()
                          || (end - each.beginOfLast() > bounds.bytes() && each.last() != last)
                          || now - each.time() > bounds.age().toMillis());
      if (beyond.isEmpty()) {
        return first;
      }
      first = beyond.get().last() + 1;
    }
    return first;
  }

  private static long expiry(long time, Retention bounds) {
    return bounds.age().equals(Retention.MAX_AGE) ? 0 : time + bounds.age().toMillis();
  }

  /**
   * Returns the arc's time at which the newest item exceeds its age, as of the last {@link
   * #firstToKeep}; 0 if there is no item, or if items are kept for good.
   */
  long expiresAt() {
    return expiresAt;
  }

  private Optional<Oldest> oldest(LedgerHead head, long first, boolean isStep) {
    if (oldest.filter(known -> known.first() == first && known.isStep() == isStep).isEmpty()) {
      oldest =
          reader
              .items(id, head, first)
              .map(items -> numbers(first, isStep, isStep ? endOfStep(head, items) : items));
    }
    return oldest;
  }

  /** Returns the last batch of the step that begins with a batch. */
  private LedgerItems endOfStep(LedgerHead head, LedgerItems begin) {
    Retention bounds = head.retention();
    long maxBytes = Math.min(STEP_BYTES, bounds.bytes() / STEPS_PER_RETENTION);
    int maxItems = Math.min(LedgerMachine.MAX_UNREAD, bounds.items() / STEPS_PER_RETENTION);
    // The later items may be larger than the first.
    long items = Math.min(maxItems, maxBytes / (2 * begin.bytes() + 1));
    if (begin.ops().size() > 1 || items < 2) {
      return begin;
    }
    return reader
        .items(id, head, Math.min(begin.first() + items - 1, head.last()))
        .filter(end -> end.begin() + end.bytes() - begin.begin() <= maxBytes)
        .orElse(begin);
  }

  private static Oldest numbers(long first, boolean isStep, LedgerItems items) {
    int sizeOfLast = items.payloads().get(items.payloads().size() - 1).size();
    long beginOfLast = items.begin() + items.bytes() - sizeOfLast;
    return new Oldest(first, isStep, items.last(), beginOfLast, items.time());
  }
}
