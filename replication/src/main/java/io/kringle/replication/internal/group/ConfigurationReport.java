package io.kringle.replication.internal.group;

import io.kringle.replication.ArcStatus;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.PastMerge;
import io.kringle.replication.messages.RecoveryFence;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a node has said of an arc when this node asked it.
 *
 * @param by the node that has said it
 * @param arc number of its replica
 * @param term highest that it has heard of
 * @param voters by the newest configuration that is committed, as far as it knows
 * @param members voters and learners of the configurations that it goes by
 * @param vouched all of it; empty from a node of an older build, which tells its members only, and
 *     only if it leads
 */
record ConfigurationReport(
    Peer by,
    long arc,
    long term,
    List<Peer> voters,
    List<Peer> members,
    Optional<ClientMessage.ConfigurationReply> vouched) {
  ConfigurationReport {
    voters = List.copyOf(voters);
    members = List.copyOf(members);
  }

  /** Reads an answer; empty if there is no replica, or an unsound one. */
  static Optional<ConfigurationReport> of(Message answer) {
    if (answer instanceof ClientMessage.ConfigurationReply told
        && told.committed().isSound()
        && told.newest().isSound()) {
      List<Peer> members = new ArrayList<>(told.committed().members());
      members.addAll(told.newest().members());
      return Optional.of(
          new ConfigurationReport(
              told.by(),
              told.arc(),
              told.term(),
              told.committed().voters(),
              members,
              Optional.of(told)));
    }
    if (answer instanceof ClientMessage.Located located) {
      ArcStatus status = located.status();
      List<Peer> members = new ArrayList<>(status.members());
      members.addAll(status.learners());
      return Optional.of(
          new ConfigurationReport(
              located.leader(),
              status.number(),
              status.term(),
              status.members(),
              members,
              Optional.empty()));
    }
    return Optional.empty();
  }

  /**
   * The voters of whom a majority decides, by what is committed and by what the node has in its log
   * besides: it may not have heard that this is committed, and a voter of before may be gone.
   */
  List<List<Peer>> electorates() {
    return vouched
        .map(told -> List.of(voters, told.newest().voters()))
        .orElseGet(() -> List.of(voters));
  }

  /** Whether the node has said that it knows of no leader. */
  boolean isLeaderless() {
    return vouched.filter(ClientMessage.ConfigurationReply::leaderless).isPresent();
  }

  boolean names(Peer peer) {
    return Configuration.holds(members, peer);
  }

  /** Of the newest configuration that is committed; 0: it is not told. */
  long generation() {
    return vouched.map(told -> told.committed().generation()).orElse(0L);
  }

  /**
   * The claim of a recovery that goes over a replica of this arc and generation, if it tells one.
   */
  Optional<RecoveryFence> claimOver(Replica replica) {
    return vouched
        .flatMap(told -> told.committed().claim())
        .filter(claim -> claim.isAbove(replica.generation()))
        .filter(claim -> arc == replica.arc || claim.range().covers(replica.range()));
  }

  /**
   * This arc, if it has an id in place of a replica's: what covers an id has a higher generation
   * than all that covered it before.
   */
  Optional<PastMerge> successorOf(Replica replica, Id id) {
    return vouched
        .map(ClientMessage.ConfigurationReply::committed)
        .filter(committed -> arc != replica.arc)
        .filter(committed -> committed.arc().contains(id) && replica.range().contains(id))
        .filter(committed -> committed.generation() > replica.generation())
        .filter(
            committed ->
                RecoveryFence.lineage(committed.generation())
                    == RecoveryFence.lineage(replica.generation()))
        .map(committed -> PastMerge.into(replica.arc, arc, term, committed));
  }

  /** Whether this replica is no member of its arc any more, as of what is committed. */
  boolean isWithout(Replica replica) {
    Peer self = replica.node.self();
    return arc == replica.arc
        && vouched
            .filter(told -> told.committed().generation() >= replica.generation())
            .filter(
                told -> RecoveryFence.lineage(told.term()) == RecoveryFence.lineage(replica.term()))
            .filter(told -> !told.committed().includes(self) && !told.newest().includes(self))
            .isPresent();
  }
}
