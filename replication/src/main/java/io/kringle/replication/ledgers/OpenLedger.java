package io.kringle.replication.ledgers;

import io.kringle.Retention;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The leader's cache for one ledger (an append-only log). It holds the operation ids of the last
 * {@value #DEDUP_WINDOW} items, to deduplicate, and the sizes of the oldest, to trim.
 */
final class OpenLedger {
  private static final int DEDUP_WINDOW = 1_024;

  /** The maximum number of items that one entry trims, rounded up to a whole batch. */
  private static final int MAX_TRIM = 1_024;

  private static final int MAX_TRIMMED_UPLOADS = 32;

  /**
   * Appends trim single items in steps of up to this many bytes, {@value #STEP_ITEMS} items, and an
   * eighth of the retention. The leader then reads per step, not per item.
   */
  private static final int STEP_BYTES = 32 * 1024;

  private static final int STEP_ITEMS = 32;
  private static final int STEPS_PER_RETENTION = 8;

  /** Space counts as short for this much longer, so that the next sweep still finds it so. */
  private static final Duration SHORTAGE_LINGER = Duration.ofSeconds(10);

  private static final int OWN_BYTES = 512;
  private static final int OPERATION_BYTES = 128;

  private final Id id;
  private final Map<OpId, Known> byOperation = new LinkedHashMap<>();

  /** The batch or step that was last checked against the retention. */
  private Optional<Oldest> oldest = Optional.empty();

  /** The log index of the last item whose operation id is forgotten. */
  private long forgotten;

  /** The arc's time of the newest item. */
  private long newest;

  private long expiresAt;

  private record Known(long sequence, long index) {}

  private record Oldest(
      long first,
      boolean isStep,
      long lastBatch,
      long last,
      long beginOfLast,
      long time,
      long index,
      Optional<LedgerItems.Upload.Extent> upload) {}

  /**
   * The oldest items that a ledger can drop.
   *
   * @param batches the numbers at which their batches may start
   * @param uploads their chunks; the sweep finds those of a small item within a step
   * @param first the first item that stays
   * @param forgotten the log index of the last batch
   */
  record Trim(
      List<Long> batches, List<LedgerItems.Upload.Extent> uploads, long first, long forgotten) {}

  private OpenLedger(Id id, long forgotten) {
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
    OpenLedger ledger = new OpenLedger(id, head.forgotten());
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

  /** Returns a copy of what {@link #trim} depends on, for a dry run. */
  OpenLedger copy() {
    OpenLedger copy = new OpenLedger(id, forgotten);
    copy.oldest = oldest;
    return copy;
  }

  /** Estimates the heap of this state. */
  long heapBytes() {
    return OWN_BYTES + (long) OPERATION_BYTES * byOperation.size();
  }

  /** Notes applied items. */
  void remember(LedgerItems items) {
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

  /**
   * Returns the items beyond the retention. A batch or a step is trimmed once its last item may be.
   * Corrupt items are reported when they are read.
   *
   * @param stored the last item that {@code reader} has; the head may count further ones
   * @param isStep whether items are being appended
   * @param before the batches that start before this item are trimmed in any case
   */
  Trim trim(
      LedgerReader reader, LedgerHead head, long stored, boolean isStep, long before, long now) {
    Retention bounds = head.retention();
    long first = head.first();
    expiresAt = first > head.last() ? 0 : expiry(isStep ? now : newest, bounds);
    List<Long> batches = new ArrayList<>();
    List<LedgerItems.Upload.Extent> uploads = new ArrayList<>();
    long index = 0;
    boolean isShort = reader.replica().node.wasSpaceLowWithin(SHORTAGE_LINGER);
    while (first <= stored
        && first < head.first() + MAX_TRIM
        && uploads.size() < MAX_TRIMMED_UPLOADS) {
      Oldest next = oldest(reader, head, stored, first, isStep).orElse(null);
      if (next == null
          || (first >= before
              && !(isShort && head.isSpare(next.last()))
              && !head.isBeyond(next.last(), next.beginOfLast(), now - next.time()))) {
        break;
      }
      LongStream.rangeClosed(first, next.lastBatch()).forEach(batches::add);
      next.upload().ifPresent(uploads::add);
      first = next.last() + 1;
      index = next.index();
    }
    return new Trim(batches, uploads, first, index);
  }

  private static long expiry(long time, Retention bounds) {
    return bounds.age().equals(Retention.MAX_AGE) ? 0 : time + bounds.age().toMillis();
  }

  /**
   * Returns the arc's time at which the newest item exceeds its age, as of the last {@link #trim};
   * 0 if there is no item, or if items are kept for good.
   */
  long expiresAt() {
    return expiresAt;
  }

  private Optional<Oldest> oldest(
      LedgerReader reader, LedgerHead head, long stored, long first, boolean isStep) {
    if (oldest.filter(known -> known.first() == first && known.isStep() == isStep).isEmpty()) {
      oldest =
          reader
              .items(id, head, first)
              .map(items -> isStep ? endOfStep(reader, head, stored, items) : items)
              .map(end -> numbers(first, isStep, end));
    }
    return oldest;
  }

  /** Returns the last batch of the step that begins with a batch. */
  private LedgerItems endOfStep(
      LedgerReader reader, LedgerHead head, long stored, LedgerItems begin) {
    Retention bounds = head.retention();
    long maxBytes = Math.min(STEP_BYTES, bounds.bytes() / STEPS_PER_RETENTION);
    int maxItems = Math.min(STEP_ITEMS, bounds.items() / STEPS_PER_RETENTION);
    // The later items may be larger than the first.
    long items = Math.min(maxItems, maxBytes / (2 * begin.size() + 1));
    if (begin.ops().size() > 1 || items < 2) {
      return begin;
    }
    return reader
        .items(id, head, Math.min(begin.first() + items - 1, stored))
        .filter(end -> end.begin() + end.size() - begin.begin() <= maxBytes)
        .orElse(begin);
  }

  private static Oldest numbers(long first, boolean isStep, LedgerItems items) {
    return new Oldest(
        first,
        isStep,
        items.first(),
        items.last(),
        items.beginOfLast(),
        items.time(),
        items.index(),
        items.upload());
  }
}
