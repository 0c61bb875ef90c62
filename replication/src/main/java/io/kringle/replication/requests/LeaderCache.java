package io.kringle.replication.requests;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Remembers the last known leaders of the {@value #CAPACITY} most recently used key ranges. An
 * entry may be stale.
 *
 * <p>Invariant: {@code byStart} and {@code byUse} have the same keys, among them the forgotten
 * ones.
 */
public final class LeaderCache {
  static final int CAPACITY = 1_024;

  private final TreeSet<Id> byStart = new TreeSet<>();
  private final BoundedMap<Id, Known> byUse = BoundedMap.lru(CAPACITY);

  /** The starts of the arcs whose leaders are forgotten. Their ranges are still a good guess. */
  private final Set<Id> forgotten = new HashSet<>();

  /** A cached leader, with a lower bound of the arc's applied index. */
  public record Known(Arc arc, Peer leader, long applied) {}

  void remember(Arc arc, Peer leader, long applied) {
    if (byStart.size() == CAPACITY && !byStart.contains(arc.from())) {
      Id eldest = byUse.keySet().iterator().next();
      byStart.remove(eldest);
      forgotten.remove(eldest);
    }
    if (!forgotten.isEmpty()) {
      dropForgottenWithin(arc);
    }
    byStart.add(arc.from());
    update(arc, leader, applied);
  }

  private void update(Arc arc, Peer leader, long applied) {
    byUse.put(arc.from(), new Known(arc, leader, applied));
  }

  /** After a merge, they would hide the end of the arc that has taken their place. */
  private void dropForgottenWithin(Arc arc) {
    List<Id> covered = forgotten.stream().filter(arc::contains).toList();
    for (Id start : covered) {
      forgotten.remove(start);
      byStart.remove(start);
      byUse.remove(start);
    }
  }

  /** Finds the cached leader of an id. */
  Optional<Known> find(Id id) {
    return last(id).filter(known -> !forgotten.contains(known.arc().from()));
  }

  /** Returns the arc that an id was last known to be in, even if its leader is forgotten. */
  Optional<Arc> lastArcOf(Id id) {
    return last(id).map(Known::arc);
  }

  /** Finds the cached arc that contains an id, wrapping around. */
  private Optional<Known> last(Id id) {
    Id before = byStart.floor(id);
    Id start = before != null || byStart.isEmpty() ? before : byStart.last();
    Known known = start == null ? null : byUse.get(start);
    return known != null && known.arc().contains(id) ? Optional.of(known) : Optional.empty();
  }

  public void advance(Id id, long applied) {
    find(id).ifPresent(known -> update(known.arc(), known.leader(), applied));
  }

  /**
   * Handles the refusal of a node that no longer leads an id. The many requests that it refuses
   * after a transfer of leadership then need one lookup, and not one each.
   *
   * @param successor the leader that it names; cached until a lookup tells more
   * @return whether the cache had already named another leader
   */
  boolean redirect(Id id, Peer refusing, Optional<Peer> successor) {
    Optional<Known> known = find(id);
    if (known.filter(each -> !each.leader().id().equals(refusing.id())).isPresent()) {
      return true;
    }
    if (known.isPresent()
        && successor.filter(each -> !each.id().equals(refusing.id())).isPresent()) {
      update(known.get().arc(), successor.get(), 0);
    } else {
      forget(id);
    }
    return false;
  }

  public void forget(Id id) {
    last(id).ifPresent(known -> forgotten.add(known.arc().from()));
  }
}
