package io.kringle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Merges the reports of several nodes about the same key range (arc) into one description. */
final class ReplicaReports {
  private static final String OK = "ok";
  private static final String DEGRADED = "degraded";
  private static final String UNAVAILABLE = "unavailable";

  /**
   * Prefers the newest generation, and then the leader's report. Among the rest, a voter is more
   * reliable than a node that is catching up or was removed.
   */
  private static final Comparator<Report> BY_RELIABILITY =
      Comparator.<Report>comparingLong(report -> report.replica().generation())
          .thenComparing(Report::isOfLeader)
          .thenComparingLong(report -> report.replica().term())
          .thenComparing(Report::isOfVoter)
          .thenComparingLong(report -> report.replica().applied());

  private ReplicaReports() {}

  /** A replica, as reported by the node that stores it. */
  private record Report(String sender, NodeInfo.Replica replica) {
    boolean isOfLeader() {
      return replica.leader().filter(sender::equals).isPresent();
    }

    boolean isOfVoter() {
      return replica.members().stream().anyMatch(member -> member.id().equals(sender));
    }

    boolean isUnavailable() {
      return replica.health().equals(UNAVAILABLE);
    }
  }

  /** Returns one description for each arc, in the order of their first ids. */
  static List<NodeInfo.Replica> merge(List<NodeInfo> nodes) {
    Map<String, List<Report>> byNumber = new TreeMap<>();
    for (NodeInfo node : nodes) {
      for (NodeInfo.Replica replica : node.arcs()) {
        byNumber
            .computeIfAbsent(replica.number(), number -> new ArrayList<>())
            .add(new Report(node.id(), replica));
      }
    }
    return byNumber.values().stream()
        .map(ReplicaReports::merged)
        .sorted(Comparator.comparing(NodeInfo.Replica::from))
        .toList();
  }

  private static NodeInfo.Replica merged(List<Report> reports) {
    Report best = reports.stream().max(BY_RELIABILITY).orElseThrow();
    return best.isOfLeader() ? mergedWithLeader(best, reports) : mergedWithoutLeader(best, reports);
  }

  /**
   * Adds the problems reported by other members to the leader's report. Members that know no leader
   * are ignored while the arc has one.
   */
  private static NodeInfo.Replica mergedWithLeader(Report leader, List<Report> reports) {
    NodeInfo.Replica replica = leader.replica();
    Set<String> problems = new LinkedHashSet<>(replica.problems());
    reports.stream()
        .filter(each -> leader.isUnavailable() || !each.isUnavailable())
        .forEach(each -> problems.addAll(each.replica().problems()));
    boolean isWorse = replica.health().equals(OK) && !problems.isEmpty();
    return with(replica, replica.leader(), isWorse ? DEGRADED : replica.health(), problems);
  }

  /**
   * Derives the state of an arc from its voters, because the leader did not respond. The arc is
   * degraded if a majority of the voters responded and one of them follows a leader that it
   * considers alive. Otherwise the arc is unavailable. Reports from non-voters do not count.
   */
  private static NodeInfo.Replica mergedWithoutLeader(Report best, List<Report> reports) {
    NodeInfo.Replica replica = best.replica();
    List<Report> voters =
        reports.stream()
            .filter(each -> each.replica().generation() == replica.generation())
            .filter(each -> isMember(replica, each.sender()))
            .toList();
    boolean isMajority = voters.size() > replica.members().size() / 2;
    Optional<String> leader =
        voters.stream()
            .filter(each -> isMajority && !each.isUnavailable())
            .flatMap(each -> each.replica().leader().stream())
            .findFirst();
    Set<String> problems = new LinkedHashSet<>(replica.problems());
    reports.stream()
        .filter(each -> leader.isEmpty() || !each.isUnavailable())
        .forEach(each -> problems.addAll(each.replica().problems()));
    if (leader.isPresent()) {
      problems.add("the leader of this key range, " + leader.get() + ", did not respond");
    } else if (!isMajority && !replica.members().isEmpty()) {
      int all = replica.members().size();
      problems.add(
          "only %d of the %d replicas of this key range responded".formatted(voters.size(), all));
    }
    return with(replica, leader, leader.isPresent() ? DEGRADED : UNAVAILABLE, problems);
  }

  private static boolean isMember(NodeInfo.Replica replica, String id) {
    return replica.members().stream().anyMatch(member -> member.id().equals(id));
  }

  private static NodeInfo.Replica with(
      NodeInfo.Replica replica, Optional<String> leader, String health, Set<String> problems) {
    return new NodeInfo.Replica(
        replica.number(),
        replica.from(),
        replica.to(),
        replica.generation(),
        replica.term(),
        leader,
        replica.members(),
        replica.learners(),
        replica.records(),
        replica.applied(),
        replica.lags(),
        health,
        List.copyOf(problems));
  }
}
