package io.kringle.replication.arcs;

import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds this node's Raft groups by the number of their key range (arc), or by an id in it.
 *
 * <p>Invariant: arcs do not overlap, and an arc never changes its first id. So only the last arc
 * that starts at or before an id can contain it.
 */
public final class RaftGroups {
  public final Subjects subjects = new Subjects();

  private final Map<Long, RaftGroup> byArc = new TreeMap<>();
  private final Map<Long, RaftGroup> view = Collections.unmodifiableMap(byArc);
  private final NavigableMap<Id, RaftGroup> byStart = new TreeMap<>();

  /** The configurations as of the last check for overlaps, which is skipped until one changes. */
  private final List<Configuration> apart = new ArrayList<>();

  public void add(RaftGroup group) {
    if (byArc.putIfAbsent(group.replica.arc, group) != null) {
      throw new IllegalStateException(group + " already has a replica on this node");
    }
    byStart.put(group.replica.range().from(), group);
  }

  public void remove(long arc) {
    RaftGroup removed = byArc.remove(arc);
    if (removed != null) {
      byStart.remove(removed.replica.range().from(), removed);
    }
  }

  /** Returns a live view of all groups by arc number. */
  public Map<Long, RaftGroup> byArc() {
    return view;
  }

  /** Returns a live view of all groups, ordered by arc number. */
  public Collection<RaftGroup> all() {
    return byArc().values();
  }

  /** Returns the group whose arc contains the id, if its local replica is alive. */
  public Optional<RaftGroup> at(Id id) {
    return Optional.ofNullable(atOrNull(id));
  }

  /** Like {@link #at}, without an allocation. */
  public @Nullable RaftGroup atOrNull(Id id) {
    Id before = byStart.floorKey(id);
    Id start = before != null || byStart.isEmpty() ? before : byStart.lastKey();
    RaftGroup it = start == null ? null : byStart.get(start);
    return it != null && it.replica.isAlive() && it.replica.range().contains(id) ? it : null;
  }

  /** Returns the leader of an id's arc, if that is this node. */
  public Optional<ArcLeader> leading(Id id) {
    RaftGroup group = atOrNull(id);
    return group == null ? Optional.empty() : group.leader();
  }

  /** Returns the leader of an id's arc, if that is this node and it serves requests. */
  public Optional<ArcLeader> settled(Id id) {
    return leading(id).filter(ArcLeader::isSettled);
  }

  /** Returns the leaders among the replicas. */
  public List<ArcLeader> leaders() {
    return all().stream()
        .flatMap(group ->
            leading(group.replica.range().from())
                .filter(it -> it.replica.equals(group.replica))
                .stream())
        .toList();
  }

  /** Throws if the index is wrong, or if two arcs overlap. */
  public void checkInvariants() {
    for (RaftGroup group : byArc.values()) {
      if (byStart.get(group.replica.range().from()) != group) {
        throw new IllegalStateException(
            group + " is missing from this node's index that maps key ranges to Raft groups");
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

  /** Returns the number of replicas that are closed to clients. */
  public int countClosed() {
    return (int) all().stream().filter(group -> group.replica.marks().isClosed()).count();
  }

  /** Returns the zones whose loss would make an arc led here unavailable, sorted. */
  public List<String> criticalZones() {
    return all().stream()
        .flatMap(group -> ArcHealthCheck.criticalZones(group).stream())
        .distinct()
        .sorted()
        .toList();
  }
}
