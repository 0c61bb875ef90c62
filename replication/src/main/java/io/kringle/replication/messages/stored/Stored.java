package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Message;
import java.util.List;

/**
 * A value that a replica stores: a key-value record, or part of an append-only log or of a sorted
 * map (collection).
 */
public sealed interface Stored extends Message
    permits StoredState,
        LedgerHead,
        LedgerItems,
        LedgerHead.Holds,
        LedgerItems.Receipt,
        LedgerItems.Upload,
        LedgerItems.Upload.Chunk,
        LargeRecord,
        Stored.Value,
        Stored.WriteReceipt,
        Stored.CollectionItem {
  /** A result of {@link #indexedUntil} that lies before any time. */
  long UNCERTAIN = -1;

  /** Returns the log index of the last change. */
  long index();

  /** Whether the sorted index of a node's keys lists the key of this value. */
  default boolean isInKeyIndex() {
    return false;
  }

  /**
   * Returns the arc's time until which the key index vouches for a value: 0 for ever, and {@link
   * #UNCERTAIN} if only the record can tell.
   */
  default long indexedUntil() {
    return UNCERTAIN;
  }

  /** Returns the row's {@linkplain IndexEntries entries in secondary indexes}. */
  default List<String> indexEntries() {
    return List.of();
  }

  /** Returns what {@link #indexedUntil} is for the key, for those entries. */
  default long entriesUntil() {
    return UNCERTAIN;
  }

  /** Whether the row may have a deadline, or become obsolete by itself. */
  default boolean needsSweep() {
    return !(this instanceof Value || this instanceof LedgerItems);
  }

  /** Whether a sweep only needs to find out that the rows at this id exist. */
  default boolean isSweptWithItsGroup() {
    return this instanceof CollectionItem;
  }

  /** An item of an item collection. */
  record CollectionItem(long index, Bytes value) implements Stored {}

  /** A value of a {@link LargeRecord}. */
  record Value(long index, Bytes bytes) implements Stored {}

  /**
   * The outcome of a write with an idempotency key, stored at the id of its record.
   *
   * @param expires the arc's time from which the leader may remove it
   */
  record WriteReceipt(long index, long fingerprint, WriteOutcome outcome, long expires)
      implements Stored {
    /** An upper bound of the row with its key. */
    public static final int BYTES = 192;
  }
}
