package io.kringle.replication.arcs;

import io.kringle.replication.Integrity;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates a replica on this node when a Raft leader offers a snapshot, and answers other messages
 * for replicas that do not exist here.
 *
 * <p>That has two conditions: the arc's members confirm that this node is a member, and no local
 * replica overlaps the arc. An overlapping replica has either missed a split, or was removed from
 * its group. It is checked, and the leader repeats its offer.
 */
public record ReplicaCreation(
    ReplicationContext node,
    Map<Long, RaftGroup> groups,
    SenderVerification verification,
    RaftGroup.Adoption adoption,
    StaleReplicaCheck staleReplicas,
    Decommission decommission) {

  public void received(Peer from, ReplicationMessage message) {
    Optional<RemovedReplica> removed =
        node.removedReplicas.unknownTo(message.arc(), message.generation());
    Optional<PastMerge> merge = removed.flatMap(RemovedReplica::merge);
    if (message instanceof MemberMessage.StaleCheck check && replySuccessor(from, check, merge)) {
      return;
    }
    if (merge.isPresent()) {
      replyMerged(from, message, removed.orElseThrow());
    } else if (removed.isPresent()) {
      depose(from, message, removed.get());
    } else if (message instanceof LogMessage.Append append) {
      replyNoReplica(from, append.arc(), append.term());
    } else if (message instanceof SnapshotMessage.InstallSnapshot offer) {
      if (isFree(offer)) {
        verification.invited(from, offer, () -> begin(from, offer));
      }
    } else if (message instanceof SnapshotMessage.Chunk chunk) {
      node.send(
          from,
          new SnapshotMessage.SnapshotStatus(
              chunk.arc(),
              0,
              chunk.term(),
              0,
              0,
              Id.ZERO,
              Optional.empty(),
              false,
              Optional.empty()));
    } else if (message instanceof ElectionMessage.RequestVote request) {
      checkThoseLedBy(from);
      // A node that is intact in this range has only missed a split or merge, and will vote later.
      if (node.doubts.of(request.range()) != Integrity.INTACT) {
        voteWithoutLog(from, request);
      }
    } else if (message instanceof MemberMessage.Leave && node.ring.leafSet().contains(from.id())) {
      node.leavingPeers.add(from, node.world.now());
    } else if (message instanceof MemberMessage.Away away
        && away.millis() > 0
        && Configuration.same(from, away.member())
        && node.ring.leafSet().contains(from.id())) {
      node.absences.add(from, Duration.ofMillis(away.millis()), node.world.now());
    }
  }

  /**
   * Grants a vote for a node that may have lost its replica, or has only one of an earlier lineage.
   * The vote need not be stored: it decides nothing without those of enough intact replicas, or of
   * all other voters.
   */
  public void voteWithoutLog(Peer candidate, ElectionMessage.RequestVote request) {
    node.send(
        candidate,
        new ElectionMessage.VoteReply(
            request.arc(), 0, 0, request.pre(), request.term(), true, true, Optional.empty()));
  }

  /**
   * Checks the arcs of a leader that campaigns in an unknown arc. That may stem from a merge whose
   * commit only the leader knows. Its old arcs are idle and leaderless, so no other message would
   * reveal the merge.
   */
  private void checkThoseLedBy(Peer candidate) {
    groups.values().stream()
        .filter(group -> group.replica.leader().filter(candidate::equals).isPresent())
        .forEach(staleReplicas::checkSoon);
  }

  /** Tells the sender of a request that the arc has ended in a merge. */
  private void replyMerged(Peer from, ReplicationMessage message, RemovedReplica removed) {
    boolean isAnswer =
        message instanceof MemberMessage.Removed
            || message instanceof LogMessage.AppendReply
            || message instanceof ElectionMessage.VoteReply
            || message instanceof SnapshotMessage.SnapshotStatus;
    if (!isAnswer) {
      long arc = message.arc();
      PastMerge merge = removed.merge().orElseThrow();
      node.send(
          from,
          new MemberMessage.Removed(
              arc,
              removed.generation(),
              removed.term(),
              removed.splits(),
              removed.merge(),
              node.removedReplicas.histories(merge.left(), merge.right())));
    }
  }

  /**
   * Tells the sender, which verifies it, that another arc has replaced its own; returns whether it
   * did. The arc that covers an id has a higher generation than all its predecessors.
   *
   * @param merge the merge that ended the sender's arc, if known. If it created the local arc, it
   *     is sent instead, as the sender may have its entry
   */
  private boolean replySuccessor(
      Peer from, MemberMessage.StaleCheck check, Optional<PastMerge> merge) {
    for (RaftGroup group : groups.values()) {
      Configuration committed = group.replica.configurations.applied();
      boolean isInPlace =
          check.from().filter(committed.arc()::contains).isPresent()
              && committed.generation() > check.generation()
              && committed.fence().filter(fence -> fence.hasEmptied(check.generation())).isEmpty();
      boolean isOfMerge = merge.filter(each -> each.number() == group.replica.arc).isPresent();
      if (isInPlace && !isOfMerge && !group.replica.isInstalling()) {
        long term = group.replica.term();
        PastMerge into = PastMerge.into(check.arc(), group.replica.arc, term, committed);
        node.send(
            from,
            new MemberMessage.Removed(
                check.arc(),
                committed.generation(),
                term,
                List.of(),
                Optional.of(into),
                node.removedReplicas.histories(check.arc())));
        return true;
      }
    }
    return false;
  }

  /** Tells a leader from before this node's removal about the later term. */
  private void depose(Peer from, ReplicationMessage message, RemovedReplica removed) {
    if (SenderVerification.isOfLeader(message) && message.term() < removed.term()) {
      replyNoReplica(from, message.arc(), removed.term());
    }
  }

  private void replyNoReplica(Peer to, long arc, long term) {
    boolean hasSpace = node.spaceLevel() == SpaceLevel.OK;
    node.send(
        to,
        new LogMessage.AppendReply(
            arc,
            0,
            term,
            false,
            LogMessage.AppendReply.NOTHING,
            0,
            0,
            hasSpace,
            Optional.empty(),
            false,
            false,
            !hasSpace,
            WritePressure.NONE));
  }

  private boolean isFree(SnapshotMessage.InstallSnapshot offer) {
    List<RaftGroup> inTheWay =
        groups.values().stream()
            .filter(group -> group.replica.range().overlaps(offer.configuration().arc()))
            .toList();
    inTheWay.forEach(staleReplicas::checkSoon);
    return inTheWay.isEmpty()
        && !node.replicas.isSettingAside(offer.configuration().arc())
        && !decommission.hasLeft()
        && offer.configuration().isValid()
        && offer.configuration().includes(node.self());
  }

  /** Creates the replica, unless something changed during the lookup. */
  private void begin(Peer from, SnapshotMessage.InstallSnapshot offer) {
    boolean isClosed = node.removedReplicas.unknownTo(offer.arc(), offer.generation()).isPresent();
    if (!groups.containsKey(offer.arc()) && !isClosed && isFree(offer)) {
      ArcMeta nothing = ArcMeta.awaitingSnapshot(offer.configuration(), offer.term());
      verification.received(adoption.adopt(offer.arc(), nothing), from, offer);
    }
  }
}
