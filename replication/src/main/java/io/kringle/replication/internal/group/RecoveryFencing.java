package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryFence;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps a recovered arc apart from its former members. Between the two lineages only messages about
 * the claim are exchanged, and the older lineage yields.
 */
public final class RecoveryFencing {
  private static final long ANNOUNCE_INTERVAL = Duration.ofSeconds(10).toNanos();

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;
  private final SenderVerification verification;
  private final Map<Long, Long> announcedAt = new TreeMap<>();

  public RecoveryFencing(
      ReplicationContext node, Map<Long, RaftGroup> groups, SenderVerification verification) {
    this.node = node;
    this.groups = groups;
    this.verification = verification;
  }

  /**
   * Whether a message is of the lineage of the replica that it is for. If not, the older of both
   * hears of the newer. A sender without a replica is of no lineage.
   */
  public boolean isSameLineage(RaftGroup group, Peer from, ReplicationMessage message) {
    long theirs = RecoveryFence.lineage(message.generation());
    long ours = RecoveryFence.lineage(group.replica.generation());
    if (message.generation() == 0 || theirs == ours) {
      return true;
    }
    if (theirs < ours) {
      announce(group, from);
    } else {
      node.send(
          from,
          new MemberMessage.StaleCheck(
              group.replica.arc,
              group.replica.generation(),
              group.replica.term(),
              Optional.of(group.replica.range().from())));
    }
    return false;
  }

  private void announce(RaftGroup group, Peer other) {
    group
        .replica
        .configuration()
        .fence()
        .ifPresent(
            fence ->
                node.send(
                    other,
                    new RecoveryMessage.Recovered(
                        group.replica.arc,
                        fence.generation(),
                        group.replica.term(),
                        fence,
                        group.replica.splits.all())));
  }

  /**
   * Tells the former members of recovered arcs of the claim, again and again, as they may come back
   * at any time.
   */
  public void check() {
    announcedAt.keySet().retainAll(groups.keySet());
    long now = node.world.now();
    for (RaftGroup group : groups.values()) {
      Optional<RecoveryFence> fence =
          group.replica.configuration().fence().filter(each -> group.replica.isLeader());
      Long last = announcedAt.get(group.replica.arc);
      if (fence.isPresent() && (last == null || now - last >= ANNOUNCE_INTERVAL)) {
        announcedAt.put(group.replica.arc, now);
        fence.get().former().forEach(each -> announceToFormer(group, each));
      }
    }
  }

  private void announceToFormer(RaftGroup group, Peer former) {
    if (!node.isSelf(former) && !node.isGone(former)) {
      announce(group, former);
    }
  }

  /** A peer has joined the ring. If it is a former member, it hears of the claim at once. */
  public void arrived(Peer peer) {
    for (RaftGroup group : groups.values()) {
      group
          .replica
          .configuration()
          .fence()
          .filter(fence -> group.replica.isLeader() && Configuration.contains(fence.former(), peer))
          .ifPresent(fence -> announce(group, peer));
    }
  }

  /**
   * Gives up what a recovery has gone over: the arc of the same number, as one that is no member
   * any more; and what was split from it behind the back of the one that was recovered. That is
   * confirmed before, also where a member tells it: a claim leaps over all that the replica knows.
   */
  public void received(Peer from, RecoveryMessage.Recovered recovered) {
    RecoveryFence fence = recovered.fence();
    for (RaftGroup group : List.copyOf(groups.values())) {
      boolean isSame = group.replica.arc == recovered.arc();
      boolean isPart =
          group.replica.arc != fence.arc() && fence.range().covers(group.replica.range());
      if ((isSame || isPart)
          && group.replica.isAlive()
          && fence.isAbove(group.replica.generation())) {
        verification.recovered(group, from, recovered);
      }
    }
  }
}
