package io.kringle.replication.internal.leading;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.KeyScan;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.messages.RecordChecksum;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.StorageKeys;
import io.kringle.replication.messages.Stored;
import io.kringle.replication.messages.StoredState;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads one page of a scan in id order at the leader, within one arc. It serves nodes from before
 * 0.5.0, and all nodes while the key index is being built.
 *
 * <p>A ledger and its items sort after all records of the same id ({@link StorageKeys}), so at the
 * first of them the scan skips to the next id.
 */
final class PageReader {
  /** Limits each read from storage, and the reply, unless it has a single record. */
  private static final int CHUNK_BYTES = 128 * 1024;

  /** Limits the work of one step. */
  private static final int CHUNKS = 8;

  private final Replica replica;
  private final RecordMessage.ScanRequest request;
  private final Arc part;
  private final List<KeyScan.Listed> found = new ArrayList<>();
  private final List<String> expired;
  private int bytes;
  private boolean isFull;

  /** The current position; empty at the end of the range. */
  private Optional<ArcStorage.RecordKey> at;

  /** {@code expired} collects the omitted expired keys, which must be deleted before the reply. */
  PageReader(Replica replica, RecordMessage.ScanRequest request, List<String> expired) {
    this.replica = replica;
    this.request = request;
    this.expired = expired;
    this.part = part(replica.range(), request.id());
    this.at = Optional.of(new ArcStorage.RecordKey(request.id(), request.key()));
  }

  /** Returns the page; empty if a record is corrupt. */
  Optional<RecordMessage.ScanReply> page() {
    boolean isValid = true;
    for (int chunk = 0; isValid && mayContinue() && chunk < CHUNKS; chunk++) {
      List<ArcStorage.StoredRecord> read = replica.node.storage.scan(part, at, CHUNK_BYTES);
      at = at.filter(here -> !read.isEmpty());
      isValid = take(read);
    }
    return isValid ? Optional.of(reply()) : Optional.empty();
  }

  private boolean mayContinue() {
    return at.isPresent() && !isFull && found.size() < request.limit();
  }

  private RecordMessage.ScanReply reply() {
    return at.map(
            position ->
                new RecordMessage.ScanReply(found, Optional.of(position.id()), position.key()))
        .orElseGet(
            () ->
                new RecordMessage.ScanReply(
                    found, Optional.of(part.to()).filter(this::isMore), ""));
  }

  /** Adds the matching records until the page is full; returns false if one is corrupt. */
  private boolean take(List<ArcStorage.StoredRecord> read) {
    for (ArcStorage.StoredRecord item : read) {
      if (StorageKeys.isReserved(item.key())) {
        at = behind(item.id());
        return true;
      }
      if (item.key().startsWith(request.prefix())) {
        Optional<Stored> stored = RecordChecksum.open(replica.node.codec, item.record());
        if (stored.isEmpty()) {
          replica.damaged(item.id());
          return false;
        }
        if (stored.get() instanceof StoredState state) {
          list(item.key(), state);
        }
      }
      if (isFull) {
        return true;
      }
      at = Optional.of(new ArcStorage.RecordKey(item.id(), item.key()));
    }
    return true;
  }

  /** Adds a record that has a value, unless it must wait for the next page. */
  private void list(String key, StoredState state) {
    if (state.isExpired(replica.clock.now())) {
      expired.add(key);
    } else if (state.value().isPresent()) {
      bytes += key.length() + state.value().get().size();
      isFull = found.size() == request.limit() || (!found.isEmpty() && bytes > CHUNK_BYTES);
      if (!isFull) {
        found.add(
            new KeyScan.Listed(
                key,
                state.version(),
                state.value().get(),
                state.contentType(),
                state.timeToLive(replica.clock.now()),
                state.fence()));
      }
    }
  }

  /** Returns the position before the next id; empty after the highest id. */
  private static Optional<ArcStorage.RecordKey> behind(Id id) {
    return Optional.of(new ArcStorage.RecordKey(id.next(), ""))
        .filter(position -> !position.id().equals(Id.ZERO));
  }

  /** Returns the rest of the arc from {@code id} on, without wrapping around. */
  static Arc part(Arc arc, Id id) {
    boolean wraps = arc.isCircle() || arc.to().compareTo(id) <= 0;
    return new Arc(id, wraps ? Id.ZERO : arc.to());
  }

  private boolean isMore(Id end) {
    return !end.equals(Id.ZERO);
  }
}
