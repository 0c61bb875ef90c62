package io.kringle.replication.arcs.transfer;

import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.StorageReader;
import io.kringle.replication.context.BackgroundReads;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Holds the chunks of a snapshot from their reading until their acknowledgement, and limits those
 * in flight (go-back-N). The limit grows while acknowledgements are prompt, and halves otherwise,
 * so that chunks do not queue up before the heartbeats on a slow link or at a busy receiver.
 *
 * <p>Invariant: the chunks continue the receiver's last known position without a gap.
 */
final class ChunkWindow {

  private static final int MAX_IN_FLIGHT_BYTES = 1 << 20;
  static final int MAX_IN_FLIGHT = 16;

  /** A round trip may exceed the shortest one by this much. */
  private static final long MAX_QUEUEING_NANOS = Duration.ofMillis(25).toNanos();

  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private final Deque<Chunk> unsent = new ArrayDeque<>();
  private Optional<String> acknowledged = Optional.empty();
  private int limit = 1;
  private long minRoundTripNanos = Long.MAX_VALUE;

  /** Consecutive rows, with the key before them, and the id of the first corrupt one. */
  record Chunk(
      Optional<String> after,
      List<SnapshotMessage.Item> rows,
      int bytes,
      boolean isLast,
      Optional<Id> damaged) {

    Optional<String> end() {
      return rows.isEmpty() ? after : Optional.of(rows.getLast().key());
    }
  }

  private record Sent(Chunk chunk, long at) {}

  /** Reads the next few chunks of an arc, on any thread. */
  static List<Chunk> read(StorageReader reader, Arc arc, Optional<String> after, int chunkBytes) {
    int wanted = (int) Math.min(BackgroundReads.CHUNK_BYTES, (long) MAX_IN_FLIGHT * chunkBytes);
    List<StoredRecord> all = reader.scan(arc, after.map(StorageKeys::of), wanted);
    boolean isEnd =
        all.isEmpty() || reader.scan(arc, Optional.of(StoredRecord.lastKey(all)), 1).isEmpty();
    List<Chunk> chunks = new ArrayList<>();
    int to = 0;
    do {
      int from = to;
      int bytes = 0;
      while (to < all.size() && (to == from || bytes + size(all.get(to)) <= chunkBytes)) {
        bytes += size(all.get(to++));
      }
      List<StoredRecord> rows = all.subList(from, to);
      chunks.add(
          new Chunk(
              from == 0 ? after : Optional.of(all.get(from - 1).key()),
              SnapshotMessage.Item.of(rows),
              bytes,
              isEnd && to == all.size(),
              RecordChecksum.firstCorrupt(rows)));
    } while (to < all.size());
    return chunks;
  }

  private static int size(StoredRecord row) {
    return row.key().length() + row.record().size();
  }

  /** Drops all chunks, and continues after a key. */
  void restartAt(Optional<String> cursor) {
    rewind();
    unsent.clear();
    acknowledged = cursor;
  }

  /** Returns the key of the receiver's last row. */
  Optional<String> acknowledged() {
    return acknowledged;
  }

  private Stream<Chunk> chunks() {
    return Stream.concat(inFlight.stream().map(Sent::chunk), unsent.stream());
  }

  /** Whether further chunks exist, and will soon be needed. */
  boolean wantsMore() {
    return unsent.size() < MAX_IN_FLIGHT
        && unsent.stream().mapToLong(Chunk::bytes).sum() < BackgroundReads.CHUNK_BYTES
        && chunks().noneMatch(Chunk::isLast);
  }

  /** Returns the key after which the next chunk begins. */
  Optional<String> end() {
    return chunks().map(Chunk::end).reduce(acknowledged, (earlier, later) -> later);
  }

  void add(List<Chunk> next) {
    unsent.addAll(next);
  }

  boolean canSend() {
    return !unsent.isEmpty()
        && inFlight.size() < limit
        && inFlight.stream().mapToLong(sent -> sent.chunk().bytes()).sum() < MAX_IN_FLIGHT_BYTES;
  }

  Chunk send(long now) {
    Chunk next = unsent.remove();
    inFlight.add(new Sent(next, now));
    return next;
  }

  /** Returns when the oldest chunk in flight was sent. */
  OptionalLong oldestSentAt() {
    return inFlight.isEmpty() ? OptionalLong.empty() : OptionalLong.of(inFlight.getFirst().at());
  }

  /** Takes all chunks in flight for lost. */
  void rewind() {
    while (!inFlight.isEmpty()) {
      unsent.addFirst(inFlight.removeLast().chunk());
    }
    limit = 1;
  }

  /** Releases the chunks up to the receiver's position. Returns false if none ends there. */
  boolean acknowledge(Optional<String> cursor, long now) {
    if (chunks().noneMatch(chunk -> chunk.end().equals(cursor))) {
      return false;
    }
    while (!acknowledged.equals(cursor)) {
      if (inFlight.isEmpty()) {
        acknowledged = unsent.remove().end();
      } else {
        Sent sent = inFlight.remove();
        acknowledged = sent.chunk().end();
        adapt(now - sent.at());
      }
    }
    return true;
  }

  private void adapt(long roundTripNanos) {
    minRoundTripNanos = Math.min(minRoundTripNanos, roundTripNanos);
    boolean isPrompt = roundTripNanos - minRoundTripNanos <= MAX_QUEUEING_NANOS;
    if (!isPrompt) {
      limit = Math.max(1, limit / 2);
    } else if (inFlight.size() + 1 >= limit) {
      // A limit that was not reached has not been tested (RFC 7661).
      limit = Math.min(MAX_IN_FLIGHT, limit + 1);
    }
  }
}
