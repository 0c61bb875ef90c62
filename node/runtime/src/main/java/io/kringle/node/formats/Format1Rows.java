package io.kringle.node.formats;

import io.kringle.Retention;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.replication.backup.BackupMessage;
import io.kringle.replication.messages.stored.Attachment;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Converts the rows of format 1: records, ledgers and the items of collections. Not thread-safe.
 *
 * <p>Invariant: the result depends on the row alone. Replicas that have applied different parts of
 * their log therefore still agree once they have applied all of it.
 */
final class Format1Rows {
  private static final int CHECKSUM_BYTES = 5;
  private static final long BACKLOG_BYTES = 1L << 30;

  /** No session has counted this far, so a higher counter is the hash of an idempotency key. */
  private static final long MAX_COUNTER = 1L << 36;

  private static final byte[] MANIFEST = "\0kringle:pieces\0".getBytes(StandardCharsets.US_ASCII);
  private static final int FIRST_CHUNK_OFFSET = MANIFEST.length + 2 * Integer.BYTES;

  private final Format1 format1;
  private final Codec current;

  /** The runtime depends on no feature, so their items are written from copies of their records. */
  private final Codec items =
      new KryoCodec(new Schema().add(398, Request.class).add(621, TokenCounter.class));

  private record Request(long token, boolean isOver, long until, boolean isWithdrawn, long time)
      implements Message {}

  private record TokenCounter(long last, int recoveries, boolean isRecovering, long since)
      implements Message {}

  Format1Rows(Format1 format1, Codec current) {
    this.format1 = format1;
    this.current = current;
  }

  /**
   * A converted row of the storage.
   *
   * @param indexedUntil the value of its key in the key index, which format 1 lacks; empty unless
   *     the key belongs there
   */
  record Converted(Bytes row, Optional<Long> indexedUntil) {}

  /** Converts a row with a checksum. A corrupt one stays, and other replicas later repair it. */
  Converted sealed(String key, Bytes row) {
    if (!RecordChecksum.isIntact(row)) {
      return new Converted(
          row, Optional.of(Stored.UNCERTAIN).filter(_ -> !StorageKeys.isReserved(key)));
    }
    if (StorageKeys.isReserved(key) && !StorageKeys.isValue(key)) {
      if (!(format1.decode(row, CHECKSUM_BYTES).orElse(null) instanceof Format1.Value value)) {
        throw UnknownFormatException.unreadable("a row of a topic or another feature");
      }
      return new Converted(RecordChecksum.close(current, value(key, value)), Optional.empty());
    }
    Stored stored =
        RecordChecksum.open(current, row)
            .orElseThrow(() -> UnknownFormatException.unreadable("a record"));
    Stored small = stored instanceof LargeRecord large ? large.state() : stored;
    if (small instanceof StoredState state) {
      requireDecodable(state.attachment());
    }
    return new Converted(
        row, Optional.of(stored).filter(Stored::isInKeyIndex).map(Stored::indexedUntil));
  }

  BackupMessage.Content page(Format1.Page page) {
    return new BackupMessage.Content(
        page.time(),
        page.wallClock(),
        page.version(),
        page.recoveries(),
        page.rows().stream()
            .map(row -> new BackupMessage.Row(row.key(), value(row.key(), row.value())))
            .toList());
  }

  private Stored value(String key, Format1.Value value) {
    return switch (value) {
      case Format1.DetachedRecord it ->
          new StoredState(
              it.index(),
              it.changed(),
              it.version(),
              it.value(),
              it.time(),
              it.expires(),
              List.of(),
              it.forgotten(),
              it.contentType(),
              it.fence(),
              Optional.empty(),
              requireDecodable(it.attachment()),
              List.of());
      case Format1.Head it ->
          new LedgerHead(
              it.index(),
              it.first(),
              it.last(),
              it.total(),
              it.forgotten(),
              retention(it.retention()),
              it.epochs(),
              LedgerHead.NOT_HELD,
              0);
      case Format1.Batch it ->
          new LedgerItems(
              it.index(),
              it.first(),
              it.ops().stream().map(Format1Rows::operation).toList(),
              it.time(),
              it.wallTime(),
              it.begin(),
              it.payloads().stream().map(Format1Rows::payload).toList(),
              Optional.empty());
      case Format1.Item(long index, Bytes item) ->
          new Stored.CollectionItem(index, CollectionClock.isClock(key) ? item : item(item));
    };
  }

  private static Retention retention(Format1.Limits limits) {
    return new Retention(
        limits.items(), limits.bytes(), limits.age(), BACKLOG_BYTES, Retention.WhenFull.REJECT);
  }

  /** The id of an idempotency key now has its highest bit set. */
  private static OpId operation(OpId op) {
    return op.counter() > MAX_COUNTER ? new OpId(op.session(), op.counter() | Long.MIN_VALUE) : op;
  }

  /**
   * The chunks of a large message lie in another ledger, perhaps on other nodes, so they stay
   * there. Its manifest says so by negated numbers, which keep the sizes that the ledger has
   * summed.
   */
  private static Bytes payload(Bytes payload) {
    byte[] bytes = payload.array();
    if (bytes.length <= FIRST_CHUNK_OFFSET
        || (bytes.length - FIRST_CHUNK_OFFSET) % Long.BYTES != 0
        || !Arrays.equals(bytes, 0, MANIFEST.length, MANIFEST, 0, MANIFEST.length)) {
      return payload;
    }
    ByteBuffer manifest = ByteBuffer.wrap(bytes.clone());
    for (int at = FIRST_CHUNK_OFFSET; at < bytes.length; at += Long.BYTES) {
      manifest.putLong(at, -manifest.getLong(at));
    }
    return Bytes.of(manifest.array());
  }

  /** Converts the value of an item of a collection, other than its clock. */
  Bytes item(Bytes item) {
    return switch (format1.decode(item).orElse(null)) {
      // The time only protects the responses of the last two minutes from eviction.
      case Format1.Request it ->
          encode(new Request(it.token(), it.isOver(), it.until(), it.isWithdrawn(), 0));
      case Format1.TokenCounter it ->
          encode(new TokenCounter(it.last(), it.recoveries(), it.isRecovering(), 0));
      case null, default -> requireDecodable(item);
    };
  }

  private Bytes encode(Message item) {
    return Bytes.of(items.encode(item));
  }

  private Optional<Attachment> requireDecodable(Optional<Attachment> ofEntity) {
    ofEntity.ifPresent(attachment -> requireDecodable(attachment.data()));
    return ofEntity;
  }

  /** Earlier builds have the same label, and some differ from format 1 only in such items. */
  private Bytes requireDecodable(Bytes item) {
    try {
      if (item.size() > 0) {
        var _ = current.decode(item.array());
      }
      return item;
    } catch (MalformedMessageException otherFormat) {
      throw UnknownFormatException.unreadable("the data of a queue, entity or other feature");
    }
  }
}
