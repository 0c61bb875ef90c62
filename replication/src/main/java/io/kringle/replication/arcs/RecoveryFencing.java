package io.kringle.replication.arcs;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps the former replicas of a key range from interfering after its forced recovery. The old and
 * new Raft groups exchange only messages about this fence, and the old one yields.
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
   * Whether a message has the lineage of its replica; if not, the older side learns of the newer. A
   * sender without a replica has no lineage.
   */
  public boolean isSameLineage(RaftGroup group, Peer from, ReplicationMessage message) {
    Replica replica = group.replica;
    long theirs = RecoveryFence.lineage(message.generation());
    long ours = RecoveryFence.lineage(replica.generation());
    if (message.generation() == 0 || theirs == ours) {
      return true;
    }
    if (theirs > ours
        && message instanceof MemberMessage.Removed removed
        && removed.merge().isPresent()) {
      // The sender has no replica of this arc any more. Its generation makes this a mere hint.
      return true;
    }
    if (theirs < ours) {
      announce(group, from);
    } else {
      Optional<Id> first = Optional.of(replica.range().from());
      node.send(
          from,
          new MemberMessage.StaleCheck(replica.arc, replica.generation(), replica.term(), first));
    }
    return false;
  }

  /**
   * Answers a message about an unknown arc whose ids have been declared empty since, or which a
   * local replica has wrongly taken over from an old copy. Its leader then overrules that replica.
   */
  public void onUnknownArc(Peer from, ReplicationMessage message) {
    Optional<Id> id = Optional.empty();
    if (message instanceof MemberMessage.StaleCheck check) {
      id = check.from();
    } else if (message instanceof SnapshotMessage.InstallSnapshot offer) {
      id = Optional.of(offer.configuration().from());
    }
    for (RaftGroup group : groups.values()) {
      if (id.filter(group.replica.range()::contains).isPresent()
          && (hasEmptied(group, message.generation()) || isOutdatedBy(group, message))) {
        announce(group, from);
      }
    }
  }

  private static Optional<RecoveryFence> fence(RaftGroup group) {
    return group.replica.configuration().fence();
  }

  private static boolean hasEmptied(RaftGroup group, long generation) {
    return fence(group).filter(fence -> fence.hasEmptied(generation)).isPresent();
  }

  private static boolean isOutdatedBy(RaftGroup group, ReplicationMessage message) {
    return message instanceof SnapshotMessage.InstallSnapshot offer
        && fence(group)
            .filter(fence -> fence.isAbove(offer.generation()))
            .filter(fence -> fence.isOutdatedBy(offer.configuration()))
            .isPresent();
  }

  private void announce(RaftGroup group, Peer other) {
    Replica replica = group.replica;
    fence(group)
        .map(fence ->
            new RecoveryMessage.Recovered(
                replica.arc, fence.generation(), replica.term(), fence, replica.splits.all()))
        .ifPresent(recovered -> node.send(other, recovered));
  }

  /** Repeats the fence to the former members of recovered arcs, which may return at any time. */
  public void check() {
    announcedAt.keySet().retainAll(groups.keySet());
    long now = node.world.now();
    for (RaftGroup group : groups.values()) {
      Optional<RecoveryFence> fence = fence(group).filter(each -> group.replica.isLeader());
      if (fence.isPresent() && hasEmptied(group, 0)) {
        // An old replica would keep a learner from accepting its snapshot.
        group.replica.configuration().learners().forEach(each -> announce(group, each));
      }
      Long last = announcedAt.get(group.replica.arc);
      if (fence.isPresent() && (last == null || now - last >= ANNOUNCE_INTERVAL)) {
        announcedAt.put(group.replica.arc, now);
        fence.get().former().stream()
            .filter(former -> !node.isSelf(former) && !node.isGone(former))
            .forEach(former -> announce(group, former));
      }
    }
  }

  /** Sends the fence immediately to a node that has joined the ring, and may be a former member. */
  public void arrived(Peer peer) {
    for (RaftGroup group : groups.values()) {
      fence(group)
          .filter(fence -> group.replica.isLeader())
          .filter(fence -> hasEmptied(group, 0) || Configuration.contains(fence.former(), peer))
          .ifPresent(fence -> announce(group, peer));
    }
  }

  /**
   * Discards the replicas that a recovery supersedes: the same arc, and arcs that were split off
   * without the recovered replica's knowledge. The fence is verified first, even if a member sends
   * it, as it overrides everything that the replica knows.
   */
  public void received(Peer from, RecoveryMessage.Recovered recovered) {
    RecoveryFence fence = recovered.fence();
    RaftGroup resumed = groups.get(fence.arc());
    if (resumed != null && resumed.replica.isAlive() && verification.isKnown(resumed, from)) {
      // The sender has applied the entry, and may be the only one that knows of its commit.
      resumed.applier.applyKnown(fence);
    }
    for (RaftGroup group : List.copyOf(groups.values())) {
      boolean isSame = group.replica.arc == recovered.arc();
      boolean isPart =
          group.replica.arc != fence.arc() && ConfigurationReport.includes(fence, group.replica);
      if ((isSame || isPart)
          && group.replica.isAlive()
          && fence.isAbove(group.replica.generation())) {
        verification.recovered(group, from, recovered);
      }
    }
  }
}
