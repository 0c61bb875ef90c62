package io.kringle.node.health;

import io.kringle.node.SpaceHealth;
import io.kringle.node.ArcRisks;

import io.kringle.Health;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.Suspension;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.Membership;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Determines the health of a node. A node is ready when it has joined its ring, votes in all arcs
 * that belong on it, and each of them has an established leader with a majority. After that, an arc
 * may be leaderless for the duration of an election. A client is ready while it reaches a member.
 * Used in steps of the node.
 */
public final class HealthCheck implements RingListener {
  /** The maximum number of peers that one message names, and of named collections. */
  private static final int NAMED = 8;

  private final Membership ring;
  private final Replication replication;
  private final RememberedPeers remembered;
  private final int replicas;

  /** Whether this instance has reached a peer. */
  private boolean hasMetPeers;

  /** Whether all arcs have been served at one time since the start. */
  private boolean hasSettled;

  HealthCheck(Membership ring, Replication replication, RememberedPeers remembered, int replicas) {
    this.replicas = replicas;
    this.ring = ring;
    this.replication = replication;
    this.remembered = remembered;
  }

  @Override
  public void met(Peer peer) {
    hasMetPeers = true;
  }

  /** Returns the health of a node that does not respond. */
  public static Health dead(String reason) {
    return new Health(false, false, List.of(reason), List.of(), List.of());
  }

  /** Returns a copy of {@code health} with more warnings. */
  public static Health warned(Health health, List<String> warnings) {
    List<String> more = new ArrayList<>(health.warnings());
    more.addAll(warnings);
    return new Health(health.isLive(), health.isReady(), health.problems(), health.risks(), more);
  }

  Health check(List<Layer> layers) {
    List<String> obstacles = obstaclesToReadiness(layers);
    HealthReport report = new HealthReport();
    obstacles.forEach(report::problem);
    if (ring instanceof Ring member) {
      hasSettled |= obstacles.isEmpty();
      checkMember(member, report);
    }
    layers.forEach(layer -> layer.health(report));
    checkCollections(report);
    return report.toHealth(obstacles.isEmpty());
  }

  /**
   * Runs after the layers, whose checks may suspend a collection. A suspension is no reason to be
   * unready: every other leader would fail in the same way.
   */
  private void checkCollections(HealthReport report) {
    for (Suspension.State state : Suspension.State.values()) {
      Consumer<String> finding =
          state == Suspension.State.SUSPENDED ? report::problem : report::warning;
      List<Suspension> all =
          replication.suspended().list().stream().filter(each -> each.state() == state).toList();
      all.stream().limit(NAMED).map(Suspension::message).forEach(finding);
      if (all.size() > NAMED) {
        finding.accept(all.size() - NAMED + " more collections have failed; see the log");
      }
    }
  }

  private List<String> obstaclesToReadiness(List<Layer> layers) {
    List<String> obstacles = new ArrayList<>();
    if (!ring.isActive()) {
      obstacles.add("the node is not part of a ring");
    }
    if (ring instanceof Ring member) {
      checkArcs(obstacles);
      member.claim().filter(any -> isOutnumbered()).ifPresent(obstacles::add);
      if (!hasSettled && obstacles.isEmpty()) {
        layers.stream()
            .flatMap(layer -> layer.pendingStart().stream())
            .forEach(what -> obstacles.add("the node does not yet hold its " + what));
      }
    } else {
      ring.problem().ifPresent(obstacles::add);
    }
    return obstacles;
  }

  /** One forgotten node of an earlier ring must not take a ring of three out of service. */
  private boolean isOutnumbered() {
    return ring.leafSet().peers().size() < 2;
  }

  private void checkMember(Ring member, HealthReport report) {
    // Not a reason to be unready: after a recovery, a node may serve all arcs alone.
    missed().ifPresent(report::problem);
    StorageSpace space = replication.stats().space();
    SpaceHealth.problem(space).ifPresent(report::problem);
    member.otherRings().forEach(report::problem);
    ArcRisks.report(replication.records().arcs(), ring.self().id(), replicas, report);
    member.claim().filter(any -> !isOutnumbered()).ifPresent(report::problem);
    lostRedundancy(member).forEach(report::warning);
    SpaceHealth.warning(space).ifPresent(report::warning);
    replication.collections().memory().warning().ifPresent(report::warning);
    replication
        .backups()
        .setAside()
        .forEach((number, range) -> report.warning(setAside(number, range)));
    if (replication.stats().restoring() > 0) {
      // Not a reason to be unready: the restore itself must reach the node.
      report.warning("the ring is closed to clients until a restore from a backup is finished");
    }
  }

  /** Warns of failures that the ring tolerates, but after which it may not tolerate another. */
  private List<String> lostRedundancy(Ring member) {
    List<String> warnings = new ArrayList<>();
    for (Peer dead : member.recentlyDead()) {
      warnings.add("node %s at %s is dead".formatted(dead.id().brief(), dead.endpoint()));
    }
    List<ArcHealth> arcs = replication.arcHealth();
    List<ArcHealth> degraded =
        arcs.stream().filter(arc -> arc.state() == ArcHealth.State.DEGRADED).toList();
    if (!degraded.isEmpty()) {
      String causes =
          degraded.stream()
              .flatMap(arc -> arc.problems().stream())
              .distinct()
              .limit(NAMED)
              .collect(Collectors.joining("; "));
      warnings.add(
          "%d of the %d arcs on this node are degraded: %s"
              .formatted(degraded.size(), arcs.size(), causes));
    }
    for (String zone : replication.stats().criticalZones()) {
      warnings.add(
          ("some keys would be unavailable if zone %s failed, because it holds too many of their"
                  + " replicas: add nodes in another zone, or correct kringle.zone")
              .formatted(zone));
    }
    return warnings;
  }

  private Optional<String> missed() {
    return hasMetPeers || remembered.size() == 0
        ? Optional.empty()
        : Optional.of(
            "none of the %d peers that this node remembers is reachable: %s"
                .formatted(remembered.size(), named()));
  }

  private String named() {
    String first =
        remembered.snapshot().stream()
            .limit(NAMED)
            .map(each -> each.peer().endpoint().toString())
            .collect(Collectors.joining(", "));
    return remembered.size() > NAMED ? first + ", ..." : first;
  }

  private void checkArcs(List<String> problems) {
    replication.diskProblem().ifPresent(problems::add);
    if (!replication.hasReplicas()) {
      problems.add(
          "the node stores no data yet: it has not been added as a replica of any arc (key range)");
    } else if (!replication.hasInitialReplicas()) {
      problems.add("the node does not yet hold all the arcs (key ranges) that belong on it");
    }
    replication.unavailableArcs().stream()
        .filter(arc -> arc.isOverdue() || !hasSettled)
        .forEach(arc -> problems.add(line(arc)));
    int broken = replication.stats().broken();
    if (broken > 0) {
      problems.add(broken + " replicas stopped because their storage failed");
    }
  }

  private String line(UnavailableArc arc) {
    return "arc %016x, %s to %s, has had no established leader for %d s: %s%s"
        .formatted(
            arc.number(),
            arc.arc().from().brief(),
            arc.arc().to().brief(),
            arc.duration().toSeconds(),
            arc.members().stream().map(this::line).collect(Collectors.joining(", ")),
            arc.isBlocked() ? "; " + UnavailableArc.remedy(arc.number()) : "");
  }

  private String line(UnavailableArc.Member member) {
    Peer peer = member.peer();
    String state =
        peer.equals(ring.self())
            ? "is this node"
            : member.isReachable() ? "is reachable" : "is unreachable";
    return "%s at %s %s%s"
        .formatted(
            peer.id().brief(),
            peer.endpoint(),
            state,
            member.isBarred() ? " and " + UnavailableArc.BARRED : "");
  }

  private static String setAside(long number, Arc range) {
    return ("this node has set aside its data of %s to %s, because that range was declared empty:"
            + " on this node, save it with 'kringle backup FILE --set-aside %3$016x', and"
            + " delete it with 'kringle arc discard %3$016x'")
        .formatted(range.from().brief(), range.to().brief(), number);
  }
}
