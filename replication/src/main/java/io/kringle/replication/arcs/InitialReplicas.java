package io.kringle.replication.arcs;

import io.kringle.replication.arcs.leader.Neighbourhood;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.ring.Arc;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Tracks whether a starting node has caught up as a voter in all Raft groups that it should be in.
 * A new member that waits for them tells its leaves to stop waiting for absent members: it has
 * probably come to replace one, and the leaders must place the replicas on the nodes that it sees.
 * A member that returns with its replicas leaves absent members their places.
 *
 * <p>Invariant: once complete, it stays complete, so that later changes of the ring do not affect
 * the readiness of this node.
 */
public final class InitialReplicas {
  /**
   * How long the node waits while it receives nothing. A leader with unknown settings may never
   * offer a replica, and an arc without a majority cannot.
   */
  private static final long IDLE_TIMEOUT_NANOS = Duration.ofMinutes(1).toNanos();

  /** Most nodes have their replicas by then, and so do not stand in for an absent member. */
  private static final long ANNOUNCE_AFTER_NANOS = Duration.ofSeconds(2).toNanos();

  private final ReplicationContext node;
  private final Collection<RaftGroup> groups;
  private long outsideAt;
  private long receivedAt;

  /** Whether this node has been without any replica since its start. */
  private boolean isNew;

  private boolean complete;

  public InitialReplicas(ReplicationContext node, Collection<RaftGroup> groups) {
    this.node = node;
    this.groups = groups;
    this.outsideAt = node.world.now();
    this.receivedAt = node.world.now();
  }

  /** Called once, when the stored replicas are loaded. */
  public void begin() {
    isNew = groups.isEmpty();
  }

  /** Repeats the announcement while replicas are missing. */
  public void tick() {
    isNew |= groups.isEmpty();
    if (!node.ring.isActive()) {
      outsideAt = node.world.now();
    }
    boolean isDue = isNew && node.world.now() - outsideAt > ANNOUNCE_AFTER_NANOS;
    if (!isComplete() && isDue && lacksReplicas()) {
      node.sendToOthers(
          node.ring.leafSet().peers(), new MemberMessage.Newcomer(MemberMessage.NO_ARC, 0, 0));
    }
  }

  /** Whether this node has held all its replicas as a voter at one time since its start. */
  public boolean isComplete() {
    if (complete) {
      return true;
    }
    if (!node.ring.isActive()
        || groups.isEmpty()
        || groups.stream().anyMatch(group -> isReceiving(group) || isCatchingUp(group))) {
      receivedAt = node.world.now();
      return false;
    }
    complete =
        (groups.stream().allMatch(this::isConfirmed) && !lacksReplicas())
            || node.world.now() - receivedAt > IDLE_TIMEOUT_NANOS;
    return complete;
  }

  private boolean isReceiving(RaftGroup group) {
    return group.replica.isInstalling() || group.replica.configuration().learns(node.self());
  }

  /** The log that a node has missed may be as large as the arc. A full disk would never take it. */
  private boolean isCatchingUp(RaftGroup group) {
    return group.follower.isCatchingUp() && !node.isSpaceLow();
  }

  /** A replica from an earlier run may have been removed from its group meanwhile. */
  private boolean isConfirmed(RaftGroup group) {
    return group.availability.isServed()
        && (group.replica.isLeader() || group.follower.hasCaughtUp() || node.isSpaceLow())
        && group.replica.configurations.latestIndex() <= group.replica.commit();
  }

  private boolean hasAbsentVoter(RaftGroup group) {
    return !group.replica.configuration().voters().stream().allMatch(node::isPresent);
  }

  private boolean lacksReplicas() {
    if (!isNew && groups.stream().anyMatch(this::hasAbsentVoter)) {
      return false;
    }
    List<Arc> held =
        groups.stream()
            .filter(group -> !isReceiving(group))
            .map(group -> group.replica.range())
            .toList();
    return Neighbourhood.of(node, List.of()).placedOn(node.self()).stream()
        .anyMatch(arc -> arc.firstOutside(held).isPresent());
  }
}
