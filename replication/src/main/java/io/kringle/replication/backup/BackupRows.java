package io.kringle.replication.backup;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.spi.BackupService;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Creates the rows of a backup, and validates those of a file, which is untrusted input. */
public final class BackupRows {
  /** The size that a leader allows for each further item of a batch, beyond its payload. */
  private static final int ITEM_ENVELOPE = 32;

  private BackupRows() {}

  /** Returns the row that sets a collection's clock this many milliseconds ahead of its arc. */
  public static Row clock(Id collection, long offset) {
    return new Row(
        StorageKeys.ofCollectionItem(collection, CollectionClock.KEY),
        new Stored.CollectionItem(
            0, Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(offset).array())));
  }

  /**
   * Returns the rows for a stored value. Every collection starts with a clock, so that pages can be
   * restored singly.
   */
  public static List<Row> of(Optional<RecordKey> previous, StoredRecord stored, Stored value) {
    if (value instanceof StoredState state) {
      return List.of(
          new Row(stored.key(), state.detached(state.version(), state.time(), state.expires())));
    }
    Row row = new Row(stored.key(), value);
    return value instanceof Stored.CollectionItem && lacksClock(previous, stored)
        ? List.of(clock(stored.id(), 0), row)
        : List.of(row);
  }

  private static boolean lacksClock(Optional<RecordKey> previous, StoredRecord item) {
    String clock = StorageKeys.ofCollectionItem(item.id(), CollectionClock.KEY);
    return !item.key().equals(clock)
        && previous.filter(each -> each.key().startsWith(clock)).isEmpty();
  }

  /** Decodes and validates the content of a page; fails with {@code INVALID}. */
  public static Result<Content> decode(Codec codec, Bytes encoded) {
    try {
      if (encoded.size() > BackupService.MAX_PAGE_BYTES
          || !(codec.decode(encoded.array()) instanceof Content content)) {
        return invalid("is too large, or was written by a later version of Kringle");
      }
      if (!isTime(content.time())
          || !isTime(content.wallClock())
          || !isNumber(content.version())
          || content.recoveries() < 0
          || !content.rows().stream().allMatch(BackupRows::isValid)) {
        return invalid("contains data that no ring can have stored");
      }
      return Result.ok(content);
    } catch (MalformedMessageException malformed) {
      return invalid(
          "cannot be decoded: "
              + malformed.getMessage()
              + "; use the command of the ring's version");
    }
  }

  private static Result<Content> invalid(String reason) {
    return Result.failed(Failure.Kind.INVALID, "a page of the backup " + reason);
  }

  /** Returns whether a row's key fits its type, and its numbers and sizes are within range. */
  public static boolean isValid(Row row) {
    String key = row.key();
    if (row.value() instanceof StoredState state) {
      return Names.isName(key)
          && fits(
              FieldRanges.bytes(key)
                  + state.value().map(Bytes::size).orElse(0)
                  + state.attachedBytes())
          && state.done().isEmpty()
          && state.intent().isEmpty()
          && state.version() >= 0
          && state.expires() >= 0
          && state.fence() >= 0;
    }
    if (row.value() instanceof Stored.WriteReceipt receipt) {
      return StorageKeys.isWriteReceipt(key)
          && key.length() <= Stored.WriteReceipt.BYTES
          && isNumber(receipt.expires());
    }
    if (row.value() instanceof LedgerHead head) {
      return key.equals(StorageKeys.ofLedger(row.id()))
          // The numbers of later items must be in range too.
          && isNumber(2 * head.last())
          && isNumber(head.last())
          && head.first() >= 1
          && head.first() <= head.last() + 1
          && isNumber(head.total())
          && isNumber(head.heldFrom())
          && isNumber(head.deleted())
          && head.deleted() <= head.last();
    }
    if (row.value() instanceof LedgerItems.Receipt receipt) {
      return key.equals(receipt.storageKey(row.id()))
          && isNumber(receipt.sequence())
          && isNumber(Math.abs(receipt.expires()));
    }
    if (row.value() instanceof LedgerHead.Holds holds) {
      return key.equals(StorageKeys.ofHolds(row.id()))
          && Names.isName(holds.ledger())
          && holds.bytes() <= LedgerHead.Holds.MAX_BYTES;
    }
    if (row.value() instanceof LedgerItems.Upload upload) {
      return key.equals(StorageKeys.ofUpload(row.id(), upload.extent().upload()))
          && isNumber(upload.sequence())
          && isNumber(Math.abs(upload.time()));
    }
    if (row.value() instanceof LedgerItems.Upload.Chunk chunk) {
      return key.equals(StorageKeys.ofChunk(row.id(), chunk.upload(), chunk.number()))
          && fits(chunk.bytes().size());
    }
    if (row.value() instanceof LedgerItems items) {
      return key.equals(StorageKeys.ofItem(row.id(), items.first()))
          && isNumber(items.first())
          && isNumber(items.begin())
          && isNumber(Math.abs(items.time()))
          && fits(items.bytes() + ITEM_ENVELOPE * (items.ops().size() - 1L));
    }
    if (!(row.value() instanceof Stored.CollectionItem item)) {
      return false;
    }
    Bytes value = item.value();
    Optional<String> own =
        key.startsWith(StorageKeys.ofCollectionItem(row.id(), ""))
            ? StorageKeys.keyOnCollection(key)
            : Optional.empty();
    return own.isPresent()
        && (own.get().equals(CollectionClock.KEY)
            ? value.size() == Long.BYTES && isTime(Math.abs(CollectionClock.offset(value)))
            : fits(FieldRanges.bytes(own.get()) + value.size()));
  }

  private static boolean isNumber(long number) {
    return number >= 0 && number <= Ranges.MAX_NUMBER;
  }

  /** A restored clock is a sum of such times, and must remain a valid number while it advances. */
  private static boolean isTime(long millis) {
    return millis >= 0 && millis <= Ranges.MAX_NUMBER / 8;
  }

  private static boolean fits(long bytes) {
    return bytes <= ReplicationConfig.MAX_RECORD_BYTES;
  }
}
