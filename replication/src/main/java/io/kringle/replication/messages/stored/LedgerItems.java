package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.OutboxPosition;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * The items that one Raft log entry appended to a ledger (an append-only log). It is stored under
 * its first item, and trimmed as a whole.
 *
 * @param first number of the first item
 * @param ops one operation id per payload
 * @param time the arc's time of the append
 * @param wallTime the leader's time of day, in milliseconds since 1970
 * @param begin the {@linkplain #size size} of all earlier batches
 * @param upload the chunks that the only item has adopted
 */
public record LedgerItems(
    long index,
    long first,
    List<OpId> ops,
    long time,
    long wallTime,
    long begin,
    List<Bytes> payloads,
    Optional<Upload.Extent> upload)
    implements Stored {
  public LedgerItems {
    ops = List.copyOf(ops);
    payloads = List.copyOf(payloads);
    FieldRanges.items(ops, payloads);
  }

  public long last() {
    return first + payloads.size() - 1;
  }

  public long bytes() {
    return FieldRanges.bytes(payloads);
  }

  /** Returns the size of the payloads and the chunks. */
  public long size() {
    return bytes() + chunkBytes();
  }

  /** Returns the size of all items before the last one, including those of earlier batches. */
  public long beginOfLast() {
    return begin + bytes() - payloads.getLast().size();
  }

  public int chunkBytes() {
    return upload.isPresent() ? upload.get().bytes() : 0;
  }

  /** Returns a copy with another log index and time, for a restore. */
  public LedgerItems at(long newIndex, long newTime) {
    return new LedgerItems(newIndex, first, ops, newTime, wallTime, begin, payloads, upload);
  }

  /**
   * Proves that a ledger (an append-only log) has taken an item, even after the item is trimmed.
   *
   * @param key derived from the item's idempotency key, or from the sender of an outbox
   * @param sequence the number of the item
   * @param expires the arc's time from which the sweep may remove this row
   * @param cursor present for the sender of an outbox
   * @param fingerprint tells a retry from another use of the key
   */
  public record Receipt(
      long index,
      OpId key,
      long sequence,
      long expires,
      Optional<OutboxPosition.Cursor> cursor,
      @Added(omitZero = true) long fingerprint)
      implements Stored {
    /** Stands for a missing row. */
    public static final Receipt NONE = new Receipt(0, new OpId(0, 0), 0, 0, Optional.empty(), 0);

    public String storageKey(Id ledger) {
      return StorageKeys.ofReceipt(ledger, key, cursor.isPresent());
    }

    /** Returns a copy for another log entry. */
    public Receipt at(long entry) {
      return new Receipt(entry, key, sequence, expires, cursor, fingerprint);
    }

    /** Returns a copy for a restore into an arc whose clock is ahead by this much. */
    public Receipt restored(long shift) {
      return new Receipt(
          0,
          key,
          sequence,
          expires + shift,
          cursor.map(OutboxPosition.Cursor::restored),
          fingerprint);
    }
  }

  /**
   * The state of the chunks that carry an item too large for one Raft log entry. They lie with
   * their ledger (an append-only log), and are removed with the item that has adopted them.
   *
   * @param time the arc's time of the latest chunk
   * @param sequence the number of the item; 0 until it is appended
   */
  public record Upload(long index, Extent extent, long time, long sequence) implements Stored {
    public static final int MAX_CHUNKS = 64;

    /** The random number of an upload, and the number and total size of its chunks. */
    public record Extent(long upload, int chunks, int bytes) {
      public Extent {
        Ranges.within("the number of chunks", chunks, 0, MAX_CHUNKS);
        Ranges.count("the size of the chunks", bytes);
      }
    }

    /** One chunk of an upload. */
    public record Chunk(long index, long upload, int number, Bytes bytes) implements Stored {}

    /** Returns a copy with another log index and time, for a restore. */
    public Upload at(long newIndex, long newTime) {
      return new Upload(newIndex, extent, newTime, sequence);
    }
  }
}
