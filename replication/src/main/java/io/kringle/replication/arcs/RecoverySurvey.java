package io.kringle.replication.arcs;

import io.kringle.replication.Recovery;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.messages.RecoveryMessage.ReplicaInfo;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides from other nodes' reports whether a key range (arc) that has lost most of its replicas
 * may be forced back into service. It lists each reason against doing so.
 */
public record RecoverySurvey(RaftGroup group, List<Response> answers) {

  /** The replicas that one node has reported. */
  public record Response(Peer from, List<ReplicaInfo> replicas) {
    Optional<ReplicaInfo> of(long arc) {
      return replicas.stream().filter(each -> each.arc() == arc).findFirst();
    }
  }

  static ReplicaInfo replicaInfo(RaftGroup group) {
    return new ReplicaInfo(
        group.replica.arc,
        group.replica.generation(),
        group.replica.term(),
        group.replica.log.last(),
        group.replica.log.lastTerm(),
        group.replica.hasAllRecords() && group.replica.log.last() >= group.replica.copied(),
        group.replica.isBroken());
  }

  /** Returns the members and all neighbours. */
  static List<Peer> recipients(RaftGroup group) {
    Map<Id, Peer> all = new TreeMap<>();
    group.replica.configuration().members().forEach(member -> all.put(member.id(), member));
    group.replica.node.ring.leafSet().peers().forEach(peer -> all.put(peer.id(), peer));
    all.remove(group.replica.node.self().id());
    return List.copyOf(all.values());
  }

  public Recovery result() {
    Configuration now = group.replica.configuration();
    ReplicaInfo own = replicaInfo(group);
    return new Recovery(
        // An operator decides by this number, so it is worth waiting for the disk.
        ArcHealthCheck.status(group, group.replica.node.storage.count(group.replica.range())),
        own.lastIndex(),
        own.lastTerm(),
        own.complete(),
        now.members().stream().map(peer -> new Recovery.Member(peer, state(peer))).toList(),
        obstacles(own),
        false);
  }

  /** Returns the surveyed state of a member's replica, including the local one. */
  private Optional<ReplicaInfo> held(Peer member) {
    return group.replica.node.isSelf(member)
        ? Optional.of(replicaInfo(group))
        : answer(member).flatMap(answer -> answer.of(group.replica.arc));
  }

  private Optional<Response> answer(Peer member) {
    return answers.stream().filter(each -> Configuration.same(each.from(), member)).findFirst();
  }

  private String state(Peer member) {
    Optional<ReplicaInfo> held = held(member);
    if (held.isPresent()) {
      return (group.availability.isBarred(member) ? UnavailableArc.BARRED + "; " : "")
          + describe(held.get());
    }
    if (answer(member).isPresent()) {
      return "is alive, but has no replica of this arc";
    }
    boolean returned = answers.stream().anyMatch(each -> each.from().id().equals(member.id()));
    return returned || group.replica.node.hasLostDisk(member)
        ? "has lost its disk"
        : "does not respond";
  }

  private static String describe(ReplicaInfo held) {
    String log =
        "its Raft log ends with entry %d of term %d".formatted(held.lastIndex(), held.lastTerm());
    if (held.broken()) {
      return "its disk has failed; " + log;
    }
    return held.complete() ? log : "its records are incomplete; " + log;
  }

  // Obstacles.

  private List<String> obstacles(ReplicaInfo own) {
    List<String> obstacles = new ArrayList<>();
    if (own.broken()) {
      obstacles.add("the disk of this node has failed");
    }
    if (!RecoveryFence.mayFollow(highestGeneration())) {
      obstacles.add(
          "the arc (key range) cannot be recovered again: it has reached the maximum number of"
              + " forced recoveries");
    }
    if (group.replica.isRepairing()) {
      obstacles.add("this node has corrupt records");
    }
    answers.forEach(answer -> newer(answer, own).ifPresent(obstacles::add));
    majority().ifPresent(obstacles::add);
    for (Response answer : answers) {
      boolean isAhead =
          answer.of(group.replica.arc).filter(held -> isFarther(held, own)).isPresent();
      if (isAhead && group.replica.configuration().includes(answer.from())) {
        obstacles.add(
            "the replica of %s is more up to date; recover the arc on that node"
                .formatted(answer.from()));
      }
    }
    return obstacles;
  }

  /** Returns the highest generation that a surveyed node has of these ids. */
  long highestGeneration() {
    return answers.stream()
        .flatMap(answer -> answer.replicas().stream())
        .mapToLong(ReplicaInfo::generation)
        .reduce(group.replica.generation(), Math::max);
  }

  /**
   * Reports a newer configuration that this replica has missed. A later lineage does not count
   * where it lacks the records.
   */
  private static Optional<String> newer(Response answer, ReplicaInfo own) {
    return answer.replicas().stream()
        .filter(held -> held.generation() > own.generation())
        .filter(
            held ->
                held.complete() || RecoveryFence.isSameLineage(held.generation(), own.generation()))
        .findFirst()
        .map(
            held ->
                "%s has a newer list of the members of arc %016x, and this replica may no longer be one of them"
                    .formatted(answer.from(), held.arc()));
  }

  /** A majority with one complete replica can hold a normal election, as long as terms are left. */
  private Optional<String> majority() {
    Configuration now = group.replica.configuration();
    List<Peer> there = new ArrayList<>();
    boolean anyComplete = false;
    for (Peer voter : now.voters()) {
      Optional<ReplicaInfo> held =
          held(voter)
              .filter(each -> !each.broken() && !group.availability.isBarred(voter))
              .filter(each -> RecoveryFence.isSameLineage(each.generation(), now.generation()));
      held.ifPresent(each -> there.add(voter));
      anyComplete |= held.filter(ReplicaInfo::complete).isPresent();
    }
    return there.size() >= now.majority()
            && anyComplete
            && RecoveryFence.hasNext(group.replica.term())
        ? Optional.of(
            "no recovery is needed, because a majority of the arc's replicas is available: "
                + there)
        : Optional.empty();
  }

  private static boolean isFarther(ReplicaInfo held, ReplicaInfo own) {
    if (held.broken() || !held.complete()) {
      return false;
    }
    boolean isLonger =
        held.lastTerm() > own.lastTerm()
            || (held.lastTerm() == own.lastTerm() && held.lastIndex() > own.lastIndex());
    return !own.complete() || isLonger;
  }
}
