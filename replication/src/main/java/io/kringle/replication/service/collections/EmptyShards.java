package io.kringle.replication.service.collections;

import io.kringle.replication.CollectionKind;
import io.kringle.replication.StorageReader;
import io.kringle.replication.context.BackgroundReads;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Knows which shards of the replicated services have no rows on this node, so that a new leader
 * need not look for them. There are over a thousand, most are empty, and each lies in another block
 * of the storage. They are read once after the start, in the background.
 *
 * <p>Invariant: a shard that counts as empty has no stored row. The reverse does not hold: a shard
 * counts as used until it has been read, and from its first row until the next start.
 */
final class EmptyShards {
  private final BackgroundReads background;

  /** By the number of the kind. */
  private final @Nullable Service[] services = new Service[CollectionKind.COUNT];

  EmptyShards(BackgroundReads background) {
    this.background = background;
  }

  /** Starts to track the shards of a kind, which must be in ascending order. */
  void track(CollectionKind kind, List<Id> shards) {
    if (shards.isEmpty()) {
      return;
    }
    Service service = new Service(shards);
    services[kind.number()] = service;
    // One job without pauses, so that it ends before a restarted node gets its leadership back.
    background.submit(Priority.NORMAL, (reader, codec) -> findUsed(reader, shards), service::found);
  }

  /** Whether a collection is a shard that is known to have no rows. */
  boolean contains(Id collection) {
    Service service = services[CollectionKind.numberOf(collection)];
    return service != null && service.isEmpty(collection);
  }

  /** Notes that a row is being stored. */
  void written(Id id) {
    Service service = services[CollectionKind.numberOf(id)];
    if (service != null) {
      service.written(id);
    }
  }

  /** Runs on another thread. */
  private static BitSet findUsed(StorageReader reader, List<Id> shards) {
    BitSet found = new BitSet();
    for (int shard = 0; shard < shards.size(); shard++) {
      Id id = shards.get(shard);
      found.set(shard, !reader.scan(new Arc(id, id.next()), Optional.empty(), 1).isEmpty());
    }
    return found;
  }

  private static final class Service {
    private final List<Id> shards;
    private final BitSet used = new BitSet();
    private boolean isRead;

    Service(List<Id> shards) {
      this.shards = shards;
    }

    void found(BitSet stored) {
      used.or(stored);
      isRead = true;
    }

    boolean isEmpty(Id id) {
      int shard = Collections.binarySearch(shards, id);
      return isRead && shard >= 0 && !used.get(shard);
    }

    void written(Id id) {
      int shard = Collections.binarySearch(shards, id);
      if (shard >= 0) {
        used.set(shard);
      }
    }
  }
}
