package io.kringle.replication.records;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.Write;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads key-value records from their rows, and joins a {@link LargeRecord} with its values.
 *
 * <p>A record whose value is missing counts as corrupt. That is no fault during the replay of a
 * log, but then nothing is read.
 */
public final class RecordRows {
  private RecordRows() {}

  /** Returns the reads of one record. */
  public static Reads reads(Codec codec, Id id, String key) {
    return reader -> load(codec, reader, id, key);
  }

  /** Returns the reads of a write. */
  static Reads reads(Codec codec, Id id, Write write) {
    return reader -> load(codec, reader, id, write);
  }

  /** Loads the rows that a write needs in a dry run, and returns the size of the record. */
  public static int load(Codec codec, StorageReader reader, Id id, Write write) {
    write.once().ifPresent(key -> reader.record(id, StorageKeys.ofReceipt(id, key)));
    return load(codec, reader, id, write.key());
  }

  /** Loads the rows of a record in a dry run, and returns their size. */
  public static int load(Codec codec, StorageReader reader, Id id, String key) {
    Bytes row = reader.record(id, key).orElse(Bytes.EMPTY);
    int bytes = row.size();
    if (RecordChecksum.isLarge(row)
        && RecordChecksum.open(codec, row).orElse(null) instanceof LargeRecord large) {
      for (long number : new long[] {large.valueRow(), large.stagedRow()}) {
        bytes +=
            number == 0
                ? 0
                : reader.record(id, StorageKeys.ofValue(id, number)).map(Bytes::size).orElse(0);
      }
    }
    return bytes;
  }

  /** Returns the applied state of a key; empty if it is corrupt. */
  public static Optional<StoredState> read(Replica replica, Id id, String key) {
    return read(replica, replica.node.storage, id, key);
  }

  /** Returns the applied state of a key as a reader sees it, which may be that of a dry run. */
  public static Optional<StoredState> read(
      Replica replica, StorageReader reader, Id id, String key) {
    return read(replica.node.codec, replica.marks(), reader, id, key);
  }

  /** Does the same on any thread. */
  static Optional<StoredState> read(
      Codec codec, ArcMarks marks, StorageReader reader, Id id, String key) {
    Optional<Bytes> row = reader.record(id, key);
    if (row.isEmpty()) {
      return Optional.of(StoredState.absent(marks));
    }
    return whole(codec, reader, id, RecordChecksum.open(codec, row.get()).orElse(null));
  }

  /** Returns the state in a row with its values; empty if any of that is corrupt. */
  public static Optional<StoredState> whole(
      Codec codec, StorageReader reader, Id id, @Nullable Stored stored) {
    if (stored instanceof LargeRecord large) {
      return join(
          large,
          number ->
              RowRead.of(
                  codec, Stored.Value.class, reader.record(id, StorageKeys.ofValue(id, number))));
    }
    return stored instanceof StoredState state ? Optional.of(state) : Optional.empty();
  }

  /** Returns a record with its values; empty if one is corrupt. */
  static Optional<StoredState> join(LargeRecord large, LongFunction<RowRead<Stored.Value>> rows) {
    StoredState state = large.state();
    RowRead<Bytes> value = value(state.value(), large.valueRow(), rows);
    RowRead<Bytes> staged = value(state.intent().flatMap(Intent::value), large.stagedRow(), rows);
    return value.isDamaged() || staged.isDamaged()
        ? Optional.empty()
        : Optional.of(LargeRecord.withValues(state, value.value(), staged.value()));
  }

  private static RowRead<Bytes> value(
      Optional<Bytes> inline, long number, LongFunction<RowRead<Stored.Value>> rows) {
    if (number == 0) {
      return new RowRead<>(inline, false);
    }
    RowRead<Stored.Value> row = rows.apply(number);
    return new RowRead<>(row.value().map(Stored.Value::bytes), row.value().isEmpty());
  }

  /** Removes the records of an incomplete replica that lack a value. Reads the whole arc. */
  static void mend(ReplicationContext node, Arc range, ArcStorage.Batch batch) {
    node.storage
        .scanAll(range, Optional.empty(), 1 << 20)
        .filter(row -> RecordChecksum.isLarge(row.record()))
        .filter(row -> read(node.codec, ArcMarks.NONE, node.storage, row.id(), row.key()).isEmpty())
        .forEach(row -> node.keyIndex.removeRecord(batch, row.id(), row.key()));
  }

  /** The rows of a storage, or of a snapshot of it. */
  public interface Source {
    List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes);
  }

  /** Scans as if each record were one row. A corrupt value makes the row of its record corrupt. */
  public static List<StoredRecord> scan(
      Codec codec, Source source, Arc arc, Optional<RecordKey> after, int maxBytes) {
    return scan(codec, source, arc, after, maxBytes, false);
  }

  /** Like {@link #scan}, with the receipts of writes. */
  public static List<StoredRecord> scanWithReceipts(
      Codec codec, Source source, Arc arc, Optional<RecordKey> after, int maxBytes) {
    return scan(codec, source, arc, after, maxBytes, true);
  }

  private static List<StoredRecord> scan(
      Codec codec,
      Source source,
      Arc arc,
      Optional<RecordKey> after,
      int maxBytes,
      boolean hasReceipts) {
    Predicate<StoredRecord> isSkipped =
        row ->
            StorageKeys.isValue(row.key())
                && !(hasReceipts && StorageKeys.isWriteReceipt(row.key()));
    List<StoredRecord> whole = new ArrayList<>();
    long bytes = 0;
    List<StoredRecord> chunk = source.scan(arc, after, maxBytes);
    while (!chunk.isEmpty() && chunk.stream().allMatch(isSkipped)) {
      RecordKey last = StoredRecord.lastKey(chunk);
      // A busy counter may have a million receipts.
      chunk =
          source.scan(
              arc, Optional.of(hasReceipts ? last : StorageKeys.afterValues(last.id())), maxBytes);
    }
    for (int i = 0; i < chunk.size(); i++) {
      StoredRecord row = chunk.get(i);
      if (!isSkipped.test(row)) {
        StoredRecord joined =
            RecordChecksum.isLarge(row.record())
                ? join(codec, source, row, chunk.subList(i + 1, chunk.size()))
                : row;
        bytes += Id.BYTES + FieldRanges.bytes(row.key()) + joined.record().size();
        if (bytes > maxBytes && !whole.isEmpty()) {
          break;
        }
        whole.add(joined);
      }
    }
    return whole;
  }

  /** The values of a record follow it, so they need a read only at the end of a chunk. */
  private static StoredRecord join(
      Codec codec, Source source, StoredRecord row, List<StoredRecord> following) {
    Id id = row.id();
    LongFunction<RowRead<Stored.Value>> values =
        number -> {
          RecordKey before = new RecordKey(id, StorageKeys.ofValue(id, number - 1));
          String key = StorageKeys.ofValue(id, number);
          Optional<StoredRecord> next =
              find(following, id, key)
                  .or(() ->
                      find(source.scan(new Arc(id, id.next()), Optional.of(before), 1), id, key));
          return RowRead.of(codec, Stored.Value.class, next.map(StoredRecord::record));
        };
    Bytes sealed =
        RowRead.of(codec, LargeRecord.class, Optional.of(row.record()))
            .value()
            .flatMap(large -> join(large, values))
            .map(state -> RecordChecksum.close(codec, state))
            .orElse(Bytes.EMPTY);
    return new StoredRecord(id, row.key(), sealed);
  }

  private static Optional<StoredRecord> find(List<StoredRecord> rows, Id id, String key) {
    return rows.stream()
        .takeWhile(row -> row.id().equals(id))
        .filter(row -> row.key().equals(key))
        .findFirst();
  }
}
