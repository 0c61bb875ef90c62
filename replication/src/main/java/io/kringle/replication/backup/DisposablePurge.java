package io.kringle.replication.backup;

import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.service.collections.ArcCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Removes the items that a ring can do without from a key range that is being restored, one page at
 * a time. Their values were computed from other data than the ring will have.
 */
final class DisposablePurge {
  private static final int PAGE_BYTES = 256 * 1024;

  private final Replica replica;
  private final Overlay overlay;
  private Optional<Position> position = Optional.empty();

  /** The last key that was visited. Another term may lack the removals, and a merge adds keys. */
  private record Position(long term, Arc range, RecordKey last) {}

  DisposablePurge(Replica replica, Overlay overlay) {
    this.overlay = overlay;
    this.replica = replica;
  }

  void restart() {
    position = Optional.empty();
  }

  List<StoredRecord> nextPage(StorageReader reader) {
    Arc range = replica.range();
    Optional<RecordKey> after =
        position
            .filter(known -> known.term() == replica.term() && known.range().equals(range))
            .map(Position::last);
    return reader.scan(range, after, PAGE_BYTES);
  }

  /** Appends the removals of the next page, and returns whether it was the last one. */
  boolean advance() {
    Arc range = replica.range();
    List<StoredRecord> page = nextPage(replica.node.storage);
    if (page.isEmpty()) {
      return true;
    }
    position = Optional.of(new Position(replica.term(), range, StoredRecord.lastKey(page)));
    Map<Id, List<String>> removed = new LinkedHashMap<>();
    for (StoredRecord each : page) {
      if (StorageKeys.isDisposable(each.id(), each.key())) {
        removed
            .computeIfAbsent(each.id(), shard -> new ArrayList<>())
            .add(StorageKeys.keyOnCollection(each.key()).orElseThrow());
      }
    }
    removed.forEach(
        (shard, keys) -> ArcCollections.put(overlay, shard, new Change(List.of(), keys)));
    return false;
  }
}
