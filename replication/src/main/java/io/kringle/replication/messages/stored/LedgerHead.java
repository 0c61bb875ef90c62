package io.kringle.replication.messages.stored;

import io.kringle.Retention;
import io.kringle.common.Ranges;
import io.kringle.replication.LedgerEpochs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The metadata of a ledger (an append-only log), stored before its items.
 *
 * @param first number of the oldest retained item; {@code last + 1} if there is none
 * @param last number of the newest item; 0 if none was ever appended
 * @param total the bytes ever appended, in payloads and chunks
 * @param forgotten log index of the last trimmed item
 * @param retention in its {@linkplain StoredRetention stored form}
 * @param epochs the epochs in which items were appended
 * @param heldFrom number of the first item that a {@linkplain Holds holder} still needs, or {@link
 *     #NOT_HELD}
 * @param deleted number of the last item that a deletion has covered; 0 if there was none
 */
public record LedgerHead(
    long index,
    long first,
    long last,
    long total,
    long forgotten,
    Retention retention,
    LedgerEpochs epochs,
    long heldFrom,
    long deleted)
    implements Stored {
  public static final long NOT_HELD = 0;

  public static final LedgerHead NONE =
      new LedgerHead(
          0, 1, 0, 0, 0, StoredRetention.encode(Retention.DEFAULT), LedgerEpochs.NONE, NOT_HELD, 0);

  /** The number of items that a ledger with the default limits keeps however short space is. */
  private static final int ESSENTIAL_ITEMS = 10_000;

  /** Whether enough item numbers are left. */
  public boolean hasNext(int items) {
    return last <= Long.MAX_VALUE - items;
  }

  /** Returns the epochs while the arc is in this one, which need not have an item yet. */
  public LedgerEpochs epochsIn(int epoch) {
    return epochs.entering(epoch, last);
  }

  /** Returns the head after an append; requires {@link #hasNext}. */
  public LedgerHead appended(long entry, int epoch, int items, long bytes) {
    return new LedgerHead(
        entry,
        first,
        last + items,
        Math.min(total, Long.MAX_VALUE - bytes) + bytes,
        forgotten,
        retention,
        epochsIn(epoch),
        heldFrom,
        deleted);
  }

  /** Returns the head after a trim; {@code lastGone} is the last trimmed item's log index. */
  public LedgerHead trimmed(long entry, long newFirst, long lastGone) {
    return new LedgerHead(
        entry,
        newFirst,
        last,
        total,
        Math.max(forgotten, lastGone),
        retention,
        epochs,
        heldFrom,
        deleted);
  }

  /** Returns the head after the loss of all items after a batch. */
  public LedgerHead endingWith(LedgerItems newest) {
    long end = newest.last();
    return new LedgerHead(
        index,
        first,
        end,
        newest.begin() + newest.size(),
        forgotten,
        retention,
        epochs.endingAt(end),
        heldFrom,
        Math.min(deleted, end));
  }

  /** Returns the head with another retention, and with the items before a number deleted. */
  public LedgerHead keeping(long entry, Retention other, long before) {
    long gone = Math.max(deleted, Math.min(before - 1, last));
    return new LedgerHead(entry, first, last, total, forgotten, other, epochs, heldFrom, gone);
  }

  /** Whether an item was deleted, which frees its idempotency key. Also true for number 0. */
  public boolean isDeleted(long sequence) {
    return sequence <= deleted;
  }

  public LedgerHead holding(long entry, long from) {
    return new LedgerHead(entry, first, last, total, forgotten, retention, epochs, from, deleted);
  }

  /** Returns a copy for a restore, without references to the log of its former arc. */
  public LedgerHead restoredAt(long entry) {
    return new LedgerHead(entry, first, last, total, 0, retention, epochs, heldFrom, deleted);
  }

  /** Returns the first stored item that a holder needs; {@code last + 1} if there is none. */
  public long backlogFrom() {
    return heldFrom == NOT_HELD ? last + 1 : Math.min(Math.max(heldFrom, first), last + 1);
  }

  /** Returns the size of the items from one on, as the quota counts it. */
  public long sizeFrom(long sequence, long begin) {
    return total - begin + (last + 1 - sequence) * Retention.MESSAGE_OVERHEAD;
  }

  /** Whether an item may be removed. {@code begin} counts the bytes appended before it. */
  public boolean isBeyond(long sequence, long begin, long ageMillis) {
    return isPastRetention(sequence, begin, ageMillis) && !isHeld(sequence, begin);
  }

  /**
   * Whether an item may be removed while space is short. Nobody has chosen the default limits, so
   * they must not cost the ring its writes.
   */
  public boolean isSpare(long sequence) {
    return StoredRetention.hasDefaultLimits(retention)
        && last - sequence >= ESSENTIAL_ITEMS
        && sequence < backlogFrom();
  }

  private boolean isHeld(long sequence, long begin) {
    return sequence >= backlogFrom()
        && (retention.whenFull() == Retention.WhenFull.REJECT
            || sequence == last
            || sizeFrom(sequence, begin) <= retention.backlogBytes());
  }

  private boolean isPastRetention(long sequence, long begin, long ageMillis) {
    return isPastCount(sequence, begin)
        || (total - begin > retention.bytes() && sequence != last)
        || ageMillis > retention.age().toMillis();
  }

  /** Without a limit on items, their overhead bounds a ledger of tiny or empty ones. */
  private boolean isPastCount(long sequence, long begin) {
    return StoredRetention.limitsItems(retention)
        ? last - sequence >= retention.items()
        : last - sequence >= Retention.UNLIMITED_ITEMS
            && sizeFrom(sequence, begin) > retention.bytes();
  }

  /**
   * The positions up to which the readers of a ledger (an append-only log) no longer need its
   * items. {@link LedgerHead#heldFrom} repeats the lowest, and changes in the same entry.
   *
   * @param ledger the name of the ledger, for reports
   */
  public record Holds(long index, String ledger, List<Hold> holds) implements Stored {
    public static final Holds NONE = new Holds(0, "", List.of());

    /** Each change rewrites the row. This is enough for 2 000 holders with short names. */
    public static final int MAX_BYTES = 256 * 1024;

    private static final int HOLD_BYTES = 96;

    public Holds {
      holds = List.copyOf(holds);
    }

    /**
     * The hold of one reader, or the tombstone of a released one.
     *
     * @param after the last item that the holder no longer needs, or {@link #RELEASED}
     * @param time the arc's time of the last change
     */
    public record Hold(String holder, long generation, long after, long time) {
      public static final long RELEASED = -1;

      public Hold {
        Ranges.number("a generation", generation);
        Ranges.within("a position", after, RELEASED, Ranges.MAX_NUMBER);
      }

      public boolean isReleased() {
        return after == RELEASED;
      }
    }

    public Optional<Hold> find(String holder) {
      return holds.stream().filter(hold -> hold.holder().equals(holder)).findFirst();
    }

    /** Returns the hold with the lowest position. */
    public Optional<Hold> oldest() {
      return holds.stream()
          .filter(hold -> !hold.isReleased())
          .min(Comparator.comparingLong(Hold::after));
    }

    /** Returns the value for {@link LedgerHead#heldFrom}. */
    public long heldFrom() {
      return oldest().map(hold -> hold.after() + 1).orElse(LedgerHead.NOT_HELD);
    }

    /** Returns an upper bound of the size of the holds. */
    public long bytes() {
      return holds.stream().mapToLong(hold -> HOLD_BYTES + FieldRanges.bytes(hold.holder())).sum();
    }

    /** Returns a copy with a new or changed hold, and without the tombstones from before a time. */
    public Holds with(Hold changed, long keptSince) {
      List<Hold> next = new ArrayList<>(holds);
      next.removeIf(hold ->
          hold.holder().equals(changed.holder()) || (hold.isReleased() && hold.time() < keptSince));
      next.add(changed);
      return new Holds(index, ledger, next);
    }

    /** Returns the holds after the loss of all items after {@code last}. */
    public Holds endingAt(long last) {
      return new Holds(
          index,
          ledger,
          holds.stream()
              .map(it ->
                  new Hold(it.holder(), it.generation(), Math.min(it.after(), last), it.time()))
              .toList());
    }

    /** Returns a copy for a restore. No request to the original ring can reach the restored one. */
    public Holds restoredAt(long entry) {
      return new Holds(entry, ledger, holds.stream().filter(hold -> !hold.isReleased()).toList());
    }
  }
}
