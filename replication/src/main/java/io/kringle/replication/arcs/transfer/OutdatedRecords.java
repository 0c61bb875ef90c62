package io.kringle.replication.arcs.transfer;

import io.kringle.common.Bytes;
import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.context.BackgroundReads;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lists the records that a replica had before a snapshot began, just ahead of the chunks that
 * replace them, and removes those that the chunks lack.
 *
 * <p>A collection may have moved an item, such as a task that is retried, to a key that has not
 * arrived yet. While the copy is within a collection, its removed items therefore move behind its
 * last one. They are listed there again, and removed when the copy passes them.
 *
 * <p>Invariant: {@code listed} has all earlier records after the cursor, up to {@code readTo}.
 */
final class OutdatedRecords {
  private final Replica replica;
  private final Deque<StoredRecord> listed = new ArrayDeque<>();
  private Optional<RecordKey> readTo;
  private boolean isAllRead;
  private Timer reading = Timer.NONE;

  OutdatedRecords(Replica replica) {
    this.replica = replica;
    this.readTo = replica.cursor().map(StorageKeys::of);
  }

  /** Whether all records that a chunk replaces are listed. */
  boolean isListedThrough(SnapshotMessage.Chunk chunk) {
    return isAllRead || readTo.filter(key -> !isCovered(key, chunk)).isPresent();
  }

  /**
   * Removes the listed records that the chunk shows to be deleted. There may be millions between
   * two of its keys, so this is repeated with {@link #listMore}.
   */
  void removeDeleted(SnapshotMessage.Chunk chunk, ArcStorage.Batch batch) {
    if (listed.isEmpty()) {
      return;
    }
    Set<String> alive =
        chunk.records().stream().map(SnapshotMessage.Item::key).collect(Collectors.toSet());
    Deque<StoredRecord> kept = new ArrayDeque<>();
    while (!listed.isEmpty() && isCovered(key(listed.getFirst()), chunk)) {
      StoredRecord own = listed.remove();
      if (alive.contains(own.key())) {
        kept.push(withoutContent(own));
      } else {
        replica.node.keyIndex.removeRecord(batch, own.id(), own.key());
        if (isMovable(own) && !isCovered(StorageKeys.afterItems(own.id()), chunk)) {
          moveBehindCollection(own, batch);
        }
      }
    }
    kept.forEach(listed::push);
  }

  private static boolean isMovable(StoredRecord row) {
    return StorageKeys.keyOnCollection(row.key()).isPresent()
        && !StorageKeys.isDisposable(row.id(), row.key());
  }

  private void moveBehindCollection(StoredRecord item, ArcStorage.Batch batch) {
    String key = StorageKeys.keyOnCollection(item.key()).orElseThrow();
    batch.putRecord(item.id(), StorageKeys.ofOutdatedItem(item.id(), key), item.record());
    RecordKey end = StorageKeys.afterItems(item.id());
    if (isAllRead || readTo.filter(last -> last.follows(end, replica.range())).isPresent()) {
      listed.removeIf(row -> key(row).follows(end, replica.range()));
      readTo = Optional.of(end);
      isAllRead = false;
    }
  }

  private static RecordKey key(StoredRecord row) {
    return new RecordKey(row.id(), row.key());
  }

  private static StoredRecord withoutContent(StoredRecord row) {
    return new StoredRecord(row.id(), row.key(), Bytes.EMPTY);
  }

  /** Forgets the records that a chunk has overwritten. */
  void replacedBy(SnapshotMessage.Chunk chunk) {
    while (!listed.isEmpty() && isCovered(key(listed.getFirst()), chunk)) {
      listed.remove();
    }
  }

  private boolean isCovered(RecordKey own, SnapshotMessage.Chunk chunk) {
    List<SnapshotMessage.Item> items = chunk.records();
    return chunk.last() || !own.follows(StorageKeys.of(items.getLast().key()), replica.range());
  }

  boolean isReading() {
    return !reading.equals(Timer.NONE);
  }

  /** Lists the next records in the background. */
  void listMore(Runnable done) {
    Arc range = replica.range();
    Optional<RecordKey> after = readTo;
    reading =
        replica.node.background.submit(
            Priority.NORMAL,
            (reader, codec) -> reader.scan(range, after, BackgroundReads.CHUNK_BYTES),
            rows -> {
              reading = Timer.NONE;
              listed.addAll(rows);
              isAllRead = rows.isEmpty();
              readTo = isAllRead ? after : Optional.of(key(listed.getLast()));
              done.run();
            });
  }

  void cancel() {
    reading.cancel();
  }
}
