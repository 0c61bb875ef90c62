package io.kringle.node.health;

import io.kringle.Health;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layers;
import io.kringle.replication.Suspension;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.RingView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Determines the health of a node. A client is ready while it reaches a member; {@link
 * MemberHealth} adds the checks of a member. Used in steps of the node.
 */
public sealed class HealthCheck permits MemberHealth {

  /** The maximum number of peers that one message names, and of named collections. */
  static final int NAMED = 8;

  private final RingView ring;
  final Replication replication;

  /** Creates the check of a client. */
  public HealthCheck(RingView ring, Replication replication) {
    this.ring = ring;
    this.replication = replication;
  }

  /** Returns the health of a node that does not respond. */
  public static Health dead(String reason) {
    return new Health(false, false, List.of(reason), List.of(), List.of(), List.of());
  }

  /**
   * Adds the findings of the process. Its actions come first, because an expired certificate stops
   * the whole node, and its warnings last.
   */
  public static Health with(Health health, List<String> actions, List<String> warnings) {
    return new Health(
        health.isLive(),
        health.isReady(),
        health.problems(),
        health.risks(),
        Stream.concat(actions.stream(), health.actions().stream()).toList(),
        Stream.concat(health.warnings().stream(), warnings.stream()).toList());
  }

  /** Returns the current health. */
  public Health check(Layers layers) {
    List<String> obstacles = new ArrayList<>();
    if (!ring.isActive()) {
      obstacles.add("the node is not part of a ring");
    }
    addObstacles(layers, obstacles);
    HealthReport report = new HealthReport();
    obstacles.forEach(report::problem);
    addFindings(report);
    layers.all().forEach(layer -> layer.health(report));
    checkCollections(report);
    return report.toHealth(obstacles.isEmpty());
  }

  /** Adds the reasons why the node is not ready. */
  void addObstacles(Layers layers, List<String> obstacles) {
    ring.problem().ifPresent(obstacles::add);
  }

  /** Adds the findings that leave the node ready. */
  void addFindings(HealthReport report) {}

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
}
