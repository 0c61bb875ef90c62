package io.kringle.replication.messages.stored;

import io.kringle.Retention;
import io.kringle.replication.LedgerEpochs;

/**
 * The metadata of a ledger (an append-only log), stored before its items.
 *
 * @param first number of the oldest retained item; {@code last + 1} if there is none
 * @param last number of the newest item; 0 if none was ever appended
 * @param total the payload bytes ever appended
 * @param forgotten log index of the last trimmed item
 * @param epochs the epochs in which items were appended
 */
public record LedgerHead(
    long index,
    long first,
    long last,
    long total,
    long forgotten,
    Retention retention,
    LedgerEpochs epochs)
    implements Stored {
  public static final LedgerHead NONE =
      new LedgerHead(0, 1, 0, 0, 0, Retention.DEFAULT, LedgerEpochs.NONE);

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
        epochsIn(epoch));
  }

  /** Returns the head after a trim; {@code lastGone} is the last trimmed item's log index. */
  public LedgerHead trimmed(long entry, long newFirst, long lastGone) {
    return new LedgerHead(
        entry, newFirst, last, total, Math.max(forgotten, lastGone), retention, epochs);
  }

  public LedgerHead keeping(long entry, Retention other) {
    return new LedgerHead(entry, first, last, total, forgotten, other, epochs);
  }

  /** Returns a copy for a restore, without references to the log of its former arc. */
  public LedgerHead restoredAt(long entry) {
    return new LedgerHead(entry, first, last, total, 0, retention, epochs);
  }

  /** Whether an item is past the retention. {@code begin} counts the bytes appended before it. */
  public boolean isBeyond(long sequence, long begin, long ageMillis) {
    return last - sequence >= retention.items()
        || (total - begin > retention.bytes() && sequence != last)
        || ageMillis > retention.age().toMillis();
  }
}
