package io.kringle.replication.internal.leading;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Scan;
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
 * A page of a scan, as the leader of the arc where it begins gives it: so much of the arc as is
 * read at once. What remains, and the next arc, are the next pages' business.
 *
 * <p>A ledger and its items lie behind all records of the same id, see {@link StorageKeys}; so
 * where the first of them is met the scan goes on with the next id, however many there are.
 */
final class PageReader {
  /** Of what is read at a time, wanted or not; and of what is told, unless it is one record. */
  private static final int CHUNK_BYTES = 128 * 1024;

  /** A page is one step's work: no more than so many pieces. */
  private static final int CHUNKS = 8;

  private final Replica replica;
  private final RecordMessage.ScanRequest request;
  private final Arc part;
  private final List<Scan.Listed> found = new ArrayList<>();
  private final List<String> expired;
  private int bytes;
  private boolean isFull;

  /** Where it is; empty: at the end of the part. */
  private Optional<ArcStorage.RecordKey> at;

  /**
   * A page that has not been read.
   *
   * @param expired takes the keys of records that have outlived their time: they are left out, and
   *     have to be deleted before the page is sent
   */
  PageReader(Replica replica, RecordMessage.ScanRequest request, List<String> expired) {
    this.replica = replica;
    this.request = request;
    this.expired = expired;
    this.part = part(replica.range(), request.id());
    this.at = Optional.of(new ArcStorage.RecordKey(request.id(), request.key()));
  }

  /** The page; empty if a record is damaged. */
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

  /** Takes what is wanted of a piece, until the page is full; false if something is damaged. */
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

  /** Lists a record, if it is there and there is room; if there is none, it is the next page's. */
  private void list(String key, StoredState state) {
    if (state.isExpired(replica.clock.now())) {
      expired.add(key);
    } else if (state.value().isPresent()) {
      bytes += key.length() + state.value().get().size();
      isFull = found.size() == request.limit() || (!found.isEmpty() && bytes > CHUNK_BYTES);
      if (!isFull) {
        found.add(new Scan.Listed(key, state.version(), state.value().get(), state.contentType()));
      }
    }
  }

  /** Before the first record of the next id; empty at the highest. */
  private static Optional<ArcStorage.RecordKey> behind(Id id) {
    return Optional.of(new ArcStorage.RecordKey(id.next(), ""))
        .filter(position -> !position.id().equals(Id.ZERO));
  }

  /** The rest of the arc from {@code id} on, but not past the highest id. */
  private static Arc part(Arc arc, Id id) {
    boolean wraps = arc.isCircle() || arc.to().compareTo(id) <= 0;
    return new Arc(id, wraps ? Id.ZERO : arc.to());
  }

  private boolean isMore(Id end) {
    return !end.equals(Id.ZERO);
  }
}
