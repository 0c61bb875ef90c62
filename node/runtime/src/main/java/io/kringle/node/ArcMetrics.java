package io.kringle.node;

import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.protocol.Replication;
import java.time.Duration;
import java.util.List;

/** Collects the metrics of the arcs that a node replicates. */
final class ArcMetrics {
  private static final double MILLIS = 1e3;

  private ArcMetrics() {}

  static void add(Replication replication, MetricsSnapshot metrics) {
    List<UnavailableArc> unserved = replication.unavailableArcs();
    Duration longest =
        unserved.stream()
            .map(UnavailableArc::duration)
            .max(Duration::compareTo)
            .orElse(Duration.ZERO);
    long degraded = 0;
    long lag = 0;
    for (ArcStatus arc : replication.records().arcs()) {
      for (ArcStatus.Lag each : arc.lags()) {
        lag = Math.max(lag, each.entries());
      }
      boolean isLedHere = !arc.lags().isEmpty() || arc.members().size() == 1;
      degraded += isLedHere && arc.health().state() == ArcHealth.State.DEGRADED ? 1 : 0;
    }
    metrics
        .gauge("replication.unserved", unserved.size())
        .gauge("replication.unserved.longest.seconds", longest.toMillis() / MILLIS)
        .gauge("replication.degraded", (double) degraded)
        .gauge("replication.lag.entries", (double) lag);
  }
}
