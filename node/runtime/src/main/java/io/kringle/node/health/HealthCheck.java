package io.kringle.node.health;

import io.kringle.Finding;
import io.kringle.Health;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layers;
import io.kringle.ring.RingView;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Determines the health of a node. A client is ready while it reaches a member; {@link
 * MemberHealth} adds the checks of a member. Used in steps of the node.
 */
public sealed class HealthCheck permits MemberHealth {

  /** The maximum number of peers that one message names, and of named collections. */
  static final int NAMED = 8;

  /** The finding for a stalled disk. It has no duration, so that reports of it can be merged. */
  public static final String STALLED_DISK =
      Finding.DISK_STALLED.tag(
          "the disk is stalled, and writes to it do not return: repair the disk or its mount, and"
              + " the node continues by itself, or else replace the node");

  /** CockroachDB's limit for a sync. */
  private static final Duration MAX_COMMIT_TIME = Duration.ofSeconds(20);

  private final RingView ring;

  /** Creates the check of a client. */
  public HealthCheck(RingView ring) {
    this.ring = ring;
  }

  /** Returns the health of a node that does not respond. */
  public static Health dead(String reason) {
    return notLive(Finding.NODE_NOT_LIVE.tag(reason));
  }

  /** Returns the health of a node whose storage has failed with the given error. */
  public static Health storageFailed(String error) {
    String problem =
        Finding.STORAGE_FAILED.tag(
            ("the storage has failed (%s); if its disk is full or faulty, free space or repair"
                    + " it, and the node reopens the storage by itself")
                .formatted(error));
    return notLive(problem);
  }

  /** Returns whether a commit of this duration means that the disk is stalled. */
  public static boolean isStalled(Duration commit) {
    return commit.compareTo(MAX_COMMIT_TIME) > 0;
  }

  /** Returns the health of a node that has one fatal problem, which must end with its code. */
  public static Health notLive(String problem) {
    return new Health(false, false, List.of(problem), List.of(), List.of(), List.of());
  }

  /**
   * Adds the findings of the process. They come first, because an expired certificate stops the
   * whole node, except for the warnings.
   */
  public static Health with(Health health, HealthReport ofProcess) {
    Health process = ofProcess.toHealth(true);
    return new Health(
        health.isLive(),
        health.isReady(),
        concat(process.problems(), health.problems()),
        concat(process.risks(), health.risks()),
        concat(process.actions(), health.actions()),
        concat(health.warnings(), process.warnings()));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Returns the current health. */
  public Health check(Layers layers) {
    HealthReport report = new HealthReport();
    if (!ring.isActive()) {
      report.problem(Finding.NOT_IN_RING, "the node is not part of a ring");
    }
    addObstacles(layers, report);
    boolean isReady = !report.hasProblems();
    addFindings(report);
    layers.all().forEach(layer -> layer.health(report));
    addLateFindings(report);
    return report.toHealth(isReady);
  }

  /** Adds the problems that make the node unready. */
  void addObstacles(Layers layers, HealthReport report) {
    ring.problem().ifPresent(text -> report.problem(Finding.CLIENT_DISCONNECTED, text));
  }

  /** Adds the findings that leave the node ready. */
  void addFindings(HealthReport report) {}

  /** Adds the findings that depend on the checks of the layers. */
  void addLateFindings(HealthReport report) {}
}
