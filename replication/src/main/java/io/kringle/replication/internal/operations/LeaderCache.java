package io.kringle.replication.internal.operations;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Caches the last known leaders of at most 1 024 arcs. An entry may be stale. */
final class LeaderCache {
  private static final int CAPACITY = 1_024;

  private final TreeMap<Id, Known> byStart = new TreeMap<>();

  /** A cached leader, with a lower bound of the arc's applied index. */
  record Known(Arc arc, Peer leader, long applied) {}

  void remember(Arc arc, Peer leader, long applied) {
    if (byStart.size() >= CAPACITY) {
      byStart.pollFirstEntry();
    }
    byStart.put(arc.from(), new Known(arc, leader, applied));
  }

  Optional<Known> find(Id id) {
    return known(id).map(Map.Entry::getValue);
  }

  void advance(Id id, long applied) {
    find(id).ifPresent(known -> remember(known.arc(), known.leader(), applied));
  }

  void forget(Id id) {
    known(id).ifPresent(each -> byStart.remove(each.getKey()));
  }

  /** Finds the cached arc that contains an id, wrapping around. */
  private Optional<Map.Entry<Id, Known>> known(Id id) {
    Map.Entry<Id, Known> before = byStart.floorEntry(id);
    Map.Entry<Id, Known> nearest = before != null ? before : byStart.lastEntry();
    return Optional.ofNullable(nearest).filter(each -> each.getValue().arc().contains(id));
  }
}
