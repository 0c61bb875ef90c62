package io.kringle.replication.arcs;

import io.kringle.replication.arcs.leader.Neighbourhood;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Detects replicas that were removed from their group while this node was away, and so receive no
 * messages. A replica is suspect if it has no leader, or if the ring would place the arc elsewhere.
 */
public final class StaleReplicaCheck {
  private static final long INTERVAL = Duration.ofSeconds(5).toNanos();
  private static final long SHORT_INTERVAL = Duration.ofMillis(500).toNanos();

  /** The count of unanswered checks resets after this long without a check. */
  private static final long QUIET = Duration.ofSeconds(30).toNanos();

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;

  /** After this many unanswered checks, nearby non-members are queried too. */
  private static final int MAX_UNANSWERED = 5;

  private final Map<Long, Checks> checks = new TreeMap<>();

  /** For each ended arc, an id whose current arc is unknown. */
  private final Map<Long, Id> gaps = new TreeMap<>();

  private record Checks(int count, long last) {}

  private static final Checks NEVER = new Checks(0, 0);

  public StaleReplicaCheck(ReplicationContext node, Map<Long, RaftGroup> groups) {
    this.node = node;
    this.groups = groups;
  }

  /** Checks each suspect replica every few seconds. */
  public void checkAll() {
    checks.keySet().retainAll(groups.keySet());
    checks.values().removeIf(each -> node.world.now() - each.last() > QUIET);
    gaps.keySet().retainAll(groups.keySet());
    for (RaftGroup group : List.copyOf(groups.values())) {
      if (!group.replica.isLeader() && (group.replica.leader().isEmpty() || !isWanted(group))) {
        check(group, isUnconfirmed(group) ? SHORT_INTERVAL : INTERVAL);
      }
    }
  }

  /** Checks a replica now, unless it was just checked. */
  void checkSoon(RaftGroup group) {
    check(group, SHORT_INTERVAL);
  }

  /** Asks one node whether a replica is still a member. */
  void checkAt(Peer member, Replica replica) {
    node.send(
        member,
        new MemberMessage.StaleCheck(
            replica.arc, replica.generation(), replica.term(), Optional.empty()));
  }

  /** Schedules queries for the arc that now covers an id of an ended arc. */
  void findArcOf(Id id, RaftGroup late) {
    gaps.put(late.replica.arc, id);
  }

  /** Whether a replica's members have not replied, or its arc is known to have ended. */
  boolean isUnconfirmed(RaftGroup group) {
    return gaps.containsKey(group.replica.arc)
        || checks.getOrDefault(group.replica.arc, NEVER).count() >= MAX_UNANSWERED;
  }

  /** The leader's number of replicas decides, which differs while an operator changes it. */
  private boolean isWanted(RaftGroup group) {
    Neighbourhood around = Neighbourhood.of(node, group.replica.configuration().voters());
    Id from = group.replica.range().from();
    int replicas = node.replicaCounts.of(group.replica.leader().orElseThrow().id());
    return !around.isEmpty()
        && Configuration.contains(around.desiredReplicas(from, replicas), node.self());
  }

  /**
   * Queries the known members. If none replies, it also asks nearby nodes, one at a time, which arc
   * now covers the first id, or the unaccounted id.
   */
  private void check(RaftGroup group, long every) {
    Replica replica = group.replica;
    long now = node.world.now();
    Checks before = checks.getOrDefault(replica.arc, new Checks(0, now - every));
    if (now - before.last() < every) {
      return;
    }
    checks.put(replica.arc, new Checks(before.count() + 1, now));
    Id gap = gaps.get(replica.arc);
    boolean asksMembers =
        gap == null && (before.count() < MAX_UNANSWERED || before.count() % 2 == 0);
    Id id = gap == null ? replica.range().from() : gap;
    MemberMessage.StaleCheck request =
        new MemberMessage.StaleCheck(
            replica.arc,
            replica.generation(),
            replica.term(),
            Optional.of(id).filter(any -> !asksMembers));
    node.sendToOthers(asksMembers ? members(group) : oneNearby(), request);
  }

  private List<Peer> members(RaftGroup group) {
    List<Peer> members = new ArrayList<>(group.replica.configuration().members());
    Peer closest = node.ring.leafSet().closest(group.replica.range().from());
    if (!Configuration.contains(members, closest)) {
      members.add(closest);
    }
    return members;
  }

  /**
   * Picks one node, as each reply needs a lookup and concurrent replies are dropped. It picks
   * randomly: in turns, replicas that query at the same pace would each reach the same few nodes
   * forever.
   */
  private List<Peer> oneNearby() {
    List<Peer> nearby = node.ring.leafSet().peers();
    return nearby.isEmpty()
        ? List.of()
        : List.of(nearby.get(node.world.random().nextInt(nearby.size())));
  }
}
