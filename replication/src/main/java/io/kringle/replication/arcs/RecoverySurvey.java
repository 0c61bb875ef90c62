package io.kringle.replication.arcs;

import io.kringle.replication.Integrity;
import io.kringle.replication.Recovery;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.messages.RecoveryMessage.ReplicaInfo;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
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
        group.replica.range().from(),
        group.replica.range().to(),
        group.replica.generation(),
        group.replica.term(),
        group.replica.log.last(),
        group.replica.log.lastTerm(),
        group.replica.hasAllRecords() && group.replica.log.last() >= group.replica.copied(),
        group.replica.age(),
        group.replica.integrity(),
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
        ArcHealthCheck.status(group, countRecords()),
        own.lastIndex(),
        own.lastTerm(),
        own.complete(),
        now.members().stream().map(peer -> new Recovery.Member(peer, state(peer))).toList(),
        continuedElsewhere(own),
        obstacles(own),
        false);
  }

  /** A sample from the part that a snapshot has filled says nothing about the rest. */
  private long countRecords() {
    Replica replica = group.replica;
    Arc range = replica.range();
    return replica
        .cursor()
        .map(key -> StorageKeys.of(key).id())
        .filter(range::canSplit)
        .map(end -> List.of(new Arc(range.from(), end), new Arc(end, range.to())))
        .orElse(List.of(range))
        .stream()
        .mapToLong(replica.node.storage::count)
        .sum();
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
      return (isIntact(held.get()) ? "" : UnavailableArc.BARRED + "; ") + describe(held.get());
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
    majority().ifPresent(obstacles::add);
    answers.forEach(answer -> better(answer, own).ifPresent(obstacles::add));
    return obstacles;
  }

  /**
   * Returns the highest generation that a surveyed node has of these ids, or that a silent one may
   * have reached by a resumption in the local log.
   */
  long highestGeneration() {
    long own = group.replica.generation();
    for (long index = group.replica.commit() + 1; index <= group.replica.log.last(); index++) {
      if (group.replica.log.entry(index) instanceof Entry.Resume resume) {
        own = Math.max(own, resume.fence().generation());
      }
    }
    return answers.stream()
        .flatMap(answer -> answer.replicas().stream())
        .mapToLong(ReplicaInfo::generation)
        .reduce(own, Math::max);
  }

  /** Returns the ranges of later arcs and lineages, which a recovery must leave to them. */
  private List<Arc> continuedElsewhere(ReplicaInfo own) {
    return answers.stream()
        .flatMap(answer -> answer.replicas().stream())
        .filter(held -> continues(held, own))
        .map(ReplicaInfo::range)
        .distinct()
        .toList();
  }

  /**
   * Such a replica is no obstacle. The other ids may have no replica but the own one. And old
   * copies of disks may have resumed the whole range, which a replica without a leader cannot
   * overrule.
   */
  private static boolean continues(ReplicaInfo held, ReplicaInfo own) {
    if (!hasRecords(held) || held.age().generation() <= own.generation()) {
      return false;
    }
    boolean isOtherLineage = !RecoveryFence.isSameLineage(held.generation(), own.generation());
    return held.range().covers(own.range())
        ? isOtherLineage && held.complete() && !held.broken()
        : own.complete() && (isOtherLineage || held.arc() != own.arc());
  }

  /** Reports a replica of the same ids from which the arc should be recovered instead. */
  private static Optional<String> better(Response answer, ReplicaInfo own) {
    return answer.replicas().stream()
        .filter(held -> isBetter(held, own) && !continues(held, own))
        .findFirst()
        .map(held ->
            held.generation() > own.generation()
                ? "%s has a newer list of the members of arc %016x, and this replica may no longer be one of them"
                    .formatted(answer.from(), held.arc())
                : "the replica of %s is more up to date; recover the arc on that node"
                    .formatted(answer.from()));
  }

  /** No two replicas are better than each other, so that one of them can always be recovered. */
  private static boolean isBetter(ReplicaInfo held, ReplicaInfo own) {
    if (hasRecords(held) != hasRecords(own)) {
      return hasRecords(held) && !held.broken();
    }
    boolean isSameArc = held.arc() == own.arc() && !held.broken();
    if (isSameArc && held.complete() && own.complete()) {
      return isAhead(held, own);
    }
    if (!isSameArc || rank(held) != rank(own)) {
      return rank(held) > rank(own);
    }
    return held.complete() || (!own.complete() && held.age().index() > own.age().index());
  }

  /** A snapshot brings its configuration at once, but that does not make the old records newer. */
  private static long rank(ReplicaInfo held) {
    return hasRecords(held) ? held.age().generation() : held.generation();
  }

  private static boolean hasRecords(ReplicaInfo held) {
    return held.complete() || held.age().index() > 0;
  }

  /** Raft, section 5.4.1. */
  private static boolean isAhead(ReplicaInfo one, ReplicaInfo other) {
    return one.lastTerm() > other.lastTerm()
        || (one.lastTerm() == other.lastTerm() && one.lastIndex() > other.lastIndex());
  }

  /** Reports a majority that can elect a complete replica, as long as terms are left. */
  private Optional<String> majority() {
    Configuration now = group.replica.configuration();
    Map<Peer, ReplicaInfo> there = new LinkedHashMap<>();
    for (Peer voter : now.voters()) {
      held(voter)
          .filter(each -> !each.broken())
          .filter(each -> RecoveryFence.isSameLineage(each.generation(), now.generation()))
          .ifPresent(each -> there.put(voter, each));
    }
    boolean canElect =
        there.values().stream().anyMatch(each -> isElectable(each, there.values(), now));
    return canElect && RecoveryFence.hasNext(group.replica.term())
        ? Optional.of(
            "no recovery is needed, because a majority of the arc's replicas is available: "
                + there.keySet())
        : Optional.empty();
  }

  private static boolean isElectable(
      ReplicaInfo candidate, Collection<ReplicaInfo> voters, Configuration group) {
    List<ReplicaInfo> votes = voters.stream().filter(voter -> !isAhead(voter, candidate)).toList();
    // A candidate that lacks the latest change may count more voters than the group has.
    int intactQuorum =
        candidate.generation() < group.generation() ? group.majority() : group.intactQuorum();
    return candidate.complete()
        && candidate.integrity() != Integrity.DIVERGED
        && votes.size() >= group.majority()
        && votes.stream().filter(RecoverySurvey::isIntact).count() >= intactQuorum;
  }

  private static boolean isIntact(ReplicaInfo held) {
    return held.integrity() == Integrity.INTACT;
  }
}
