package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.leading.Neighbourhood;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Has this node find out about replicas that it should have given up: their group has removed this
 * node while it was away, and sends it nothing any more. A replica is suspect if it has no leader,
 * or if the ring would place the arc elsewhere.
 */
public final class StaleReplicaCheck {
  private static final long INTERVAL = Duration.ofSeconds(5).toNanos();
  private static final long SHORT_INTERVAL = Duration.ofMillis(500).toNanos();

  /** Earlier questions do not count any more once there was no need for one for so long. */
  private static final long QUIET = Duration.ofSeconds(30).toNanos();

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;

  /** After so many questions without an answer, any node that has the place is asked. */
  private static final int MAX_UNANSWERED = 5;

  private final Map<Long, Checks> checks = new TreeMap<>();

  /** Ids of which it is not known what arc has them, by the arc of the replica that had them. */
  private final Map<Long, Id> gaps = new TreeMap<>();

  /** The questions about a replica. */
  private record Checks(int count, long last) {}

  private static final Checks NEVER = new Checks(0, 0);

  public StaleReplicaCheck(ReplicationContext node, Map<Long, RaftGroup> groups) {
    this.node = node;
    this.groups = groups;
  }

  /** Checks the suspect replicas, each every few seconds. */
  public void checkAll() {
    checks.keySet().retainAll(groups.keySet());
    checks.values().removeIf(each -> node.world.now() - each.last() > QUIET);
    gaps.keySet().retainAll(groups.keySet());
    for (RaftGroup group : List.copyOf(groups.values())) {
      if (!group.replica.isLeader() && (group.replica.leader().isEmpty() || !isWanted(group))) {
        check(group, isInQuestion(group) ? SHORT_INTERVAL : INTERVAL);
      }
    }
  }

  /** Checks a replica now, unless that was done a moment ago. */
  void checkSoon(RaftGroup group) {
    check(group, SHORT_INTERVAL);
  }

  /** The arc of a replica is over: has the nodes around an id asked what arc has it now. */
  void findArcOf(Id id, RaftGroup late) {
    gaps.put(late.replica.arc, id);
  }

  /** Whether the members of a replica were asked in vain, or its arc is known to be over. */
  boolean isInQuestion(RaftGroup group) {
    return gaps.containsKey(group.replica.arc)
        || checks.getOrDefault(group.replica.arc, NEVER).count() >= MAX_UNANSWERED;
  }

  private boolean isWanted(RaftGroup group) {
    return Configuration.contains(desired(group), node.self());
  }

  /**
   * Asks the members that the replica knows. Where none answers, the nodes nearby are asked as
   * well, one at a time, which arc has its first id today; or the id that is in question.
   */
  private void check(RaftGroup group, long every) {
    long now = node.world.now();
    Checks before = checks.getOrDefault(group.replica.arc, new Checks(0, now - every));
    if (now - before.last() < every) {
      return;
    }
    checks.put(group.replica.arc, new Checks(before.count() + 1, now));
    @Nullable Id gap = gaps.get(group.replica.arc);
    boolean asksMembers =
        gap == null && (before.count() < MAX_UNANSWERED || before.count() % 2 == 0);
    Id id = gap == null ? group.replica.range().from() : gap;
    MemberMessage.StaleCheck request =
        new MemberMessage.StaleCheck(
            group.replica.arc,
            group.replica.generation(),
            group.replica.term(),
            Optional.of(id).filter(any -> !asksMembers));
    List<Peer> asked = asksMembers ? members(group) : oneNearby();
    asked.stream().filter(other -> !node.isSelf(other)).forEach(other -> node.send(other, request));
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
   * Any: each answer is confirmed by a lookup, and those that come meanwhile are lost. By turns,
   * several replicas that ask at the same pace would each ask the same few nodes for ever.
   */
  private List<Peer> oneNearby() {
    List<Peer> nearby = node.ring.leafSet().peers();
    return nearby.isEmpty()
        ? List.of()
        : List.of(nearby.get(node.world.random().nextInt(nearby.size())));
  }

  private List<Peer> desired(RaftGroup group) {
    Neighbourhood around = Neighbourhood.of(node, group.replica.configuration().voters());
    return around.isEmpty()
        ? List.of()
        : around.desiredReplicas(group.replica.range().from(), node.config.replicas());
  }
}
