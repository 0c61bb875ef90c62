package io.kringle.replication.arcs.transfer;

import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.RecordKey;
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
 * replace them. Nothing else writes the range meanwhile, so the list stays exact.
 *
 * <p>Invariant: {@code listed} has the keys of all records after the cursor, up to {@code readTo}.
 */
final class OutdatedRecords {
  private final Replica replica;
  private final Deque<RecordKey> listed = new ArrayDeque<>();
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
    Deque<RecordKey> kept = new ArrayDeque<>();
    while (!listed.isEmpty() && isCovered(listed.getFirst(), chunk)) {
      RecordKey own = listed.remove();
      if (alive.contains(own.key())) {
        kept.push(own);
      } else {
        replica.node.keyIndex.removeRecord(batch, own.id(), own.key());
      }
    }
    kept.forEach(listed::push);
  }

  /** Forgets the records that a chunk has overwritten. */
  void replacedBy(SnapshotMessage.Chunk chunk) {
    while (!listed.isEmpty() && isCovered(listed.getFirst(), chunk)) {
      listed.remove();
    }
  }

  private boolean isCovered(RecordKey own, SnapshotMessage.Chunk chunk) {
    List<SnapshotMessage.Item> items = chunk.records();
    return chunk.last()
        || !own.follows(StorageKeys.of(items.get(items.size() - 1).key()), replica.range());
  }

  boolean isReading() {
    return reading != Timer.NONE;
  }

  /** Lists the next records in the background. */
  void listMore(Runnable done) {
    Arc range = replica.range();
    Optional<RecordKey> after = readTo;
    reading =
        replica.node.background.submit(
            Priority.NORMAL,
            (reader, codec) ->
                reader.scan(range, after, BackgroundReads.CHUNK_BYTES).stream()
                    .map(row -> new RecordKey(row.id(), row.key()))
                    .toList(),
            keys -> {
              reading = Timer.NONE;
              listed.addAll(keys);
              isAllRead = keys.isEmpty();
              readTo = isAllRead ? after : Optional.of(listed.getLast());
              done.run();
            });
  }

  void cancel() {
    reading.cancel();
  }
}
