package io.kringle.replication.internal.group;

import io.kringle.replication.messages.Configuration;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The groups that this node takes part in, by the number of the arc and by the ids on it.
 *
 * <p>Invariant: their arcs do not overlap, and an arc keeps its first id for as long as it exists.
 * So the only one that may contain an id is the one that begins last before it.
 */
public final class RaftGroups {
  private final Map<Long, RaftGroup> byArc = new TreeMap<>();
  private final NavigableMap<Id, RaftGroup> byStart = new TreeMap<>();

  /** The configurations as of the last check for overlaps, which is skipped until one changes. */
  private final List<Configuration> apart = new ArrayList<>();

  /** Adds a group of an arc that has none here. */
  public void add(RaftGroup group) {
    if (byArc.putIfAbsent(group.replica.arc, group) != null) {
      throw new IllegalStateException(group + " has another replica on this node");
    }
    byStart.put(group.replica.range().from(), group);
  }

  /** Removes the group of an arc, if there is one. */
  public void remove(long arc) {
    RaftGroup removed = byArc.remove(arc);
    if (removed != null) {
      byStart.remove(removed.replica.range().from(), removed);
    }
  }

  /** All groups by the numbers of their arcs, a live view. */
  public Map<Long, RaftGroup> byArc() {
    return Collections.unmodifiableMap(byArc);
  }

  /** All groups in the order of the numbers of their arcs, a live view. */
  public Collection<RaftGroup> all() {
    return byArc().values();
  }

  /** The group of the arc with this id, if this node has a replica of it that works. */
  public Optional<RaftGroup> at(Id id) {
    Map.Entry<Id, RaftGroup> before = byStart.floorEntry(id);
    Map.Entry<Id, RaftGroup> nearest = before != null ? before : byStart.lastEntry();
    return Optional.ofNullable(nearest)
        .map(Map.Entry::getValue)
        .filter(group -> group.replica.isAlive() && group.replica.range().contains(id));
  }

  /** Throws if a group would not be found by the ids on its arc. */
  public void checkInvariants() {
    for (RaftGroup group : byArc.values()) {
      if (byStart.get(group.replica.range().from()) != group) {
        throw new IllegalStateException(group + " is not found by its first id");
      }
    }
    int count = 0;
    boolean known = apart.size() == byArc.values().size();
    for (RaftGroup group : byArc.values()) {
      group.checkInvariants();
      known = known && apart.get(count++).equals(group.replica.configurations.applied());
    }
    if (!known) {
      apart.clear();
      byArc.values().forEach(this::checkApart);
    }
  }

  private void checkApart(RaftGroup group) {
    for (Configuration other : apart) {
      if (group.replica.range().overlaps(other.arc())) {
        throw new IllegalStateException(group + " overlaps " + other);
      }
    }
    apart.add(group.replica.configurations.applied());
  }
}
