package io.kringle.node;

import io.kringle.node.spi.HealthReport;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * Reports whether the arcs that a node leads can lose a replica. The lines name no numbers of arcs,
 * so that the status of the ring can merge those of all leaders.
 */
final class ArcRisks {
  /** The size of the smallest group that keeps a majority without one of its voters. */
  private static final int MIN_VOTERS = 3;

  private ArcRisks() {}

  /** Adds the risks of the arcs that {@code self} leads; {@code replicas} is the setting. */
  static void report(List<ArcStatus> arcs, Id self, int replicas, HealthReport report) {
    List<ArcStatus> led =
        arcs.stream().filter(arc -> arc.leader().equals(Optional.of(self))).toList();
    int fewest = led.stream().mapToInt(arc -> arc.members().size()).min().orElse(Integer.MAX_VALUE);
    if (fewest < MIN_VOTERS) {
      String loss =
          fewest == 1
              ? "keys have only one replica, and are lost with its node: "
              : "keys have only two replicas, and are unavailable if either fails: ";
      report.lastingRisk(
          loss
              + (replicas < MIN_VOTERS ? "set kringle.replicas to 3" : "run at least three nodes"));
    } else if (led.stream().anyMatch(arc -> arc.health().state() != ArcHealth.State.OK)) {
      report.risk("replicas are missing or catching up");
    } else if (fewest < replicas) {
      report.warning(
          "keys have %d replicas, but kringle.replicas is %d: add nodes"
              .formatted(fewest, replicas));
    }
  }
}
