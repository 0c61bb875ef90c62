package io.kringle.replication.arcs;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Interprets one node's answer to the question of who belongs to a Raft group. */
record ConfigurationReport(ClientMessage.ConfigurationReply reply) {
  /** Returns empty if the node has no replica, or reports an invalid configuration. */
  static Optional<ConfigurationReport> of(Message answer) {
    return answer instanceof ClientMessage.ConfigurationReply reply
            && reply.committed().isValid()
            && reply.newest().isValid()
        ? Optional.of(new ConfigurationReport(reply))
        : Optional.empty();
  }

  Peer by() {
    return reply.by();
  }

  long arc() {
    return reply.arc();
  }

  long term() {
    return reply.term();
  }

  /** Returns the generation of the committed configuration. */
  long generation() {
    return reply.committed().generation();
  }

  /** Returns the voters and learners of both the committed and the newest configuration. */
  List<Peer> members() {
    List<Peer> members = new ArrayList<>(reply.committed().members());
    members.addAll(reply.newest().members());
    return members;
  }

  /**
   * Returns the committed and the newest voter set. The newest set counts too: the node may not
   * have heard that it is committed, and an earlier voter may be gone.
   */
  List<List<Peer>> electorates() {
    return List.of(reply.committed().voters(), reply.newest().voters());
  }

  boolean names(Peer peer) {
    return reply.committed().includes(peer) || reply.newest().includes(peer);
  }

  /** Returns the fence of a recovery that supersedes the replica, if the reply has one. */
  Optional<RecoveryFence> fenceOver(Replica replica) {
    return reply
        .committed()
        .fence()
        .filter(fence -> fence.isAbove(replica.generation()))
        .filter(fence -> arc() == replica.arc || includes(fence, replica));
  }

  /**
   * Returns the reported arc if it has taken over an id of the replica. The arc that covers an id
   * has a higher generation than every arc that covered the id before.
   */
  Optional<PastMerge> successorOf(Replica replica, Id id) {
    boolean isSuccessor =
        arc() != replica.arc
            && reply.committed().arc().contains(id)
            && replica.range().contains(id)
            && generation() > replica.generation()
            && (RecoveryFence.isSameLineage(generation(), replica.generation())
                || hasDataOf(replica));
    return isSuccessor
        ? Optional.of(PastMerge.into(replica.arc, arc(), term(), reply.committed()))
        : Optional.empty();
  }

  /** Whether the reported arc, which is of a later lineage, serves what the replica has held. */
  private boolean hasDataOf(Replica replica) {
    return !reply.leaderless()
        && reply
            .committed()
            .fence()
            .filter(fence -> !fence.hasEmptied(replica.generation()))
            .filter(fence -> !fence.isOutdatedBy(replica.configurations.applied()))
            .isPresent();
  }

  /** Returns whether a committed change has removed the replica from its group. */
  boolean excludes(Replica replica) {
    return arc() == replica.arc
        && generation() >= replica.generation()
        && RecoveryFence.isSameLineage(term(), replica.term())
        && !names(replica.node.self());
  }

  /**
   * Whether a fence concerns a replica of another arc. One that lies only partly in a range that
   * was declared empty has usually missed a split, unless it leads and has applied everything.
   */
  static boolean includes(RecoveryFence fence, Replica replica) {
    boolean isServing =
        replica.isLeader() && replica.log.termAt(replica.applied()) == replica.term();
    return fence.range().covers(replica.range())
        || (isServing
            && fence.hasEmptied(replica.generation())
            && fence.range().overlaps(replica.range()));
  }
}
