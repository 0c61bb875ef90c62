package io.kringle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the health of a ring from the reports of its members. */
final class RingDiagnosis {
  /** The maximum number of nodes that one line names. */
  private static final int MAX_NAMES = 10;

  private final MemberList ring;
  private final List<NodeInfo.Replica> arcs;

  private RingDiagnosis(MemberList ring) {
    this.ring = ring;
    this.arcs = ring.arcs();
  }

  static RingHealth of(MemberList ring) {
    return new RingDiagnosis(ring).verdict();
  }

  private RingHealth verdict() {
    List<String> problems = unavailableKeys();
    boolean isUnavailable = !problems.isEmpty();
    problems.addAll(absentMembers());
    problems.addAll(arcsThatAre("degraded", Finding.ARC_DEGRADED));
    problems.addAll(byMessage(Health::problems));
    if (ring.partial()) {
      problems.add(
          Finding.MEMBER_LIST_PARTIAL.tag(
              "nodes may be missing from this list, because "
                  + (ring.members().size() < KringleMembers.MAX_MEMBERS
                      ? "some did not respond in time"
                      : "it is limited to " + KringleMembers.MAX_MEMBERS + " nodes")));
    }
    List<String> risks = byMessage(Health::risks);
    risks.addAll(membersInTransition());
    risks.addAll(emptyVoters());
    RingHealth.State state =
        problems.isEmpty() && risks.isEmpty() ? RingHealth.State.OK : RingHealth.State.DEGRADED;
    return new RingHealth(
        isUnavailable ? RingHealth.State.UNAVAILABLE : state,
        problems,
        risks,
        Stream.concat(differentSettings(), byMessage(Health::actions).stream()).toList(),
        warnings());
  }

  private List<String> absentMembers() {
    Set<String> responded = ring.reports().stream().map(NodeInfo::id).collect(Collectors.toSet());
    return ring.members().stream()
        .filter(member -> !responded.contains(member.id()))
        .map(member -> Finding.NODE_DOWN.tag(stateOf(member)))
        .toList();
  }

  /** A member that leaves takes its replicas with it, and one that joins has none yet. */
  private List<String> membersInTransition() {
    return ring.reports().stream()
        .map(NodeInfo::member)
        .filter(member -> member.state() != RingMember.State.UP)
        .map(member -> Finding.NODE_IN_TRANSITION.tag(stateOf(member)))
        .toList();
  }

  /**
   * Checks the voters of each arc against their own reports. A leader may not have noticed yet that
   * a voter has returned with an empty disk.
   */
  private List<String> emptyVoters() {
    Map<String, Set<String>> votes = new HashMap<>();
    for (NodeInfo.Replica arc : arcs) {
      arc.members()
          .forEach(
              voter -> votes.computeIfAbsent(voter.id(), id -> new HashSet<>()).add(arc.number()));
    }
    return ring.reports().stream()
        .filter(node -> !storedBy(node).containsAll(votes.getOrDefault(node.id(), Set.of())))
        .map(node -> node.member().name() + " lacks replicas that it is expected to have")
        .map(Finding.REPLICAS_CATCHING_UP::tag)
        .toList();
  }

  private static Set<String> storedBy(NodeInfo node) {
    return node.arcs().stream().map(NodeInfo.Replica::number).collect(Collectors.toSet());
  }

  private static String stateOf(RingMember member) {
    return "%s at %s is %s"
        .formatted(
            member.name(), member.endpoint(), member.state().name().toLowerCase(Locale.ROOT));
  }

  /** They are actions, not risks, because a setting is changed by restarting one node at a time. */
  private Stream<String> differentSettings() {
    Map<String, Map<String, List<String>>> nodesByValue = new TreeMap<>();
    for (NodeInfo node : ring.reports().stream().filter(each -> !each.isClient()).toList()) {
      node.settings()
          .forEach((name, value) ->
              nodesByValue
                  .computeIfAbsent(name, first -> new TreeMap<>())
                  .computeIfAbsent(value, first -> new ArrayList<>())
                  .add(node.member().name()));
    }
    return nodesByValue.entrySet().stream()
        .filter(setting -> setting.getValue().size() > 1)
        .map(setting -> difference(setting.getKey(), setting.getValue()));
  }

  private static String difference(String setting, Map<String, List<String>> nodesByValue) {
    String values =
        nodesByValue.entrySet().stream()
            .limit(MAX_NAMES)
            .map(each ->
                each.getKey() + " on " + abbreviate(each.getValue().stream().sorted().toList()))
            .collect(Collectors.joining("; "));
    return Finding.SETTINGS_DIFFER.tag(
        "kringle.%s must be the same on all members, but is %s: correct it, and restart one node at a time"
            .formatted(setting, values));
  }

  private List<String> warnings() {
    List<String> warnings = byMessage(Health::warnings);
    boolean formatsDiffer = ring.reports().stream().map(NodeInfo::format).distinct().count() > 1;
    List<String> versions =
        ring.reports().stream()
            .map(node ->
                node.member().version() + (formatsDiffer ? " (format " + node.format() + ")" : ""))
            .distinct()
            .sorted()
            .toList();
    if (versions.size() > 1) {
      warnings.add(
          Finding.MIXED_VERSIONS.tag(
              "the nodes run different versions: " + String.join(", ", versions)));
    }
    warnings.sort(Comparator.comparing(line -> line.contains(RingHealth.RECENT)));
    return warnings;
  }

  /** An arc whose replicas are all down is not reported by anyone, and shows as a gap. */
  private List<String> unavailableKeys() {
    List<String> lines = new ArrayList<>(arcsThatAre("unavailable", Finding.ARC_UNAVAILABLE));
    if (!ring.partial() || arcs.isEmpty()) {
      for (IdRange gap : ring.gaps()) {
        lines.add(
            Finding.KEYS_WITHOUT_NODE.tag(
                "no responding node stores the keys in %s: see 'kringle arc list'"
                    .formatted(gap.brief())));
      }
    }
    return lines;
  }

  private List<String> arcsThatAre(String health, Finding finding) {
    long count = arcs.stream().filter(arc -> arc.health().equals(health)).count();
    return count == 0
        ? List.of()
        : List.of(
            finding.tag(
                "%d of %d arcs %s %s: see 'kringle arc list'"
                    .formatted(count, arcs.size(), count == 1 ? "is" : "are", health)));
  }

  /** Returns each message once, after the names of the nodes that report it. */
  private List<String> byMessage(Function<Health, List<String>> messages) {
    Map<String, List<String>> names = new LinkedHashMap<>();
    for (NodeInfo node :
        ring.reports().stream()
            .sorted(Comparator.comparing(each -> each.member().name()))
            .toList()) {
      for (String message : messages.apply(node.vitals().health())) {
        names.computeIfAbsent(message, first -> new ArrayList<>()).add(node.member().name());
      }
    }
    List<String> lines = new ArrayList<>();
    names.forEach((message, nodes) -> lines.add(abbreviate(nodes) + ": " + message));
    return lines;
  }

  private static String abbreviate(List<String> names) {
    int hidden = names.size() - MAX_NAMES;
    return hidden <= 0
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMES)) + " and " + hidden + " more";
  }
}
