package io.kringle.node.metrics;

import io.kringle.Health;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.ReplicationStats;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.SuspendedCollections;
import io.kringle.replication.Suspension;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.membership.Membership;
import io.kringle.ring.placement.Zones;
import io.kringle.routing.RouterStats;
import io.kringle.transport.nat.NatStats;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Converts the statistics of the ring, routing and replication to metrics. */
public final class StackMetrics {

  private StackMetrics() {}

  /** Returns the metrics of the layers that every node has. */
  public static MetricsSnapshot of(
      Membership ring,
      RouterStats routing,
      NatStats nat,
      Optional<Replication> ofMember,
      Health health) {
    MetricsSnapshot metrics = new MetricsSnapshot();
    add(ring, metrics);
    add(routing, metrics);
    add(nat, metrics);
    if (ofMember.isPresent()) {
      Replication replication = ofMember.get();
      add(replication.stats(), metrics);
      add(replication.collections().storage().memory(), metrics);
      add(replication.suspended(), metrics);
      addArcs(replication, metrics);
    }
    return metrics
        .gauge("health.problems", health.problems().size())
        .gauge("health.risks", health.risks().size());
  }

  private static void add(Membership ring, MetricsSnapshot metrics) {
    metrics
        .gauge("ring.active", ring.isActive() ? 1 : 0)
        .gauge("ring.leaves", ring.leafSet().peers().size())
        .gauge("ring.zones", (double) Zones.countNear(ring))
        .gauge("ring.probing", ring.probing())
        .gauge("ring.failed", ring.failed());
  }

  private static void add(SuspendedCollections collections, MetricsSnapshot metrics) {
    long suspended =
        collections.list().stream().filter(it -> it.state() == Suspension.State.SUSPENDED).count();
    metrics
        .gauge("collections.suspended", (double) suspended)
        .counter("collections.suspensions", collections.total());
  }

  private static void add(RouterStats stats, MetricsSnapshot metrics) {
    metrics
        .counter("routing.routed", stats.routed())
        .counter("routing.delivered", stats.delivered())
        .counter("routing.forwarded", stats.forwarded())
        .counter("routing.relayed", stats.relayed())
        .counter("routing.rerouted", stats.rerouted())
        .counter("routing.lost", stats.lost())
        .counter("routing.replies.from.cache", stats.repliesFromCache())
        .gauge("routing.in.flight", stats.inFlight())
        .gauge("routing.table.size", stats.tableSize());
  }

  private static void add(NatStats stats, MetricsSnapshot metrics) {
    metrics
        .gauge("nat.relays", stats.relays())
        .counter("nat.paths.relayed", stats.relayedPaths())
        .counter("nat.paths.punched", stats.punchedPaths())
        .counter("nat.punches", stats.punchAttempts())
        .counter("nat.connects.failed", stats.failedConnects())
        .gauge("relay.reservations", stats.reservations())
        .gauge("relay.circuits", stats.circuits())
        .counter("relay.refusals", stats.refusals());
  }

  private static void add(LeaderMemory memory, MetricsSnapshot metrics) {
    metrics
        .gauge("leader.memory.used.bytes", (double) memory.requiredBytes())
        .gauge("leader.memory.cached.bytes", (double) memory.cachedBytes())
        .gauge("leader.memory.limit.bytes", (double) memory.limitBytes())
        .gauge("leader.memory.unloaded", memory.unloaded());
  }

  private static void add(ReplicationStats stats, MetricsSnapshot metrics) {
    metrics
        .gauge("replication.arcs", stats.arcs())
        .gauge("replication.leading", stats.leading())
        .gauge("replication.broken", stats.broken())
        .gauge("replication.pending", stats.pending())
        .gauge("replication.backups", stats.backupSnapshots())
        .gauge("replication.restoring", stats.restoring())
        .gauge("replication.critical.zones", stats.criticalZones().size())
        .counter("replication.elections", stats.elections())
        .counter("replication.applied", stats.applied())
        .counter("replication.snapshots", stats.snapshots())
        .counter("replication.sent", stats.sent())
        .counter("replication.damaged", stats.damaged())
        .counter("replication.recovered", stats.recovered())
        .counter("storage.write.pressure.seconds", stats.writePressure())
        .gauge("replication.writable", stats.space().level() == SpaceLevel.OK ? 1 : 0);
    double used = 0;
    double limit = 0;
    if (stats.space() instanceof StorageSpace.Memory memory) {
      used = (double) memory.usedBytes();
      limit = (double) memory.limitBytes();
    }
    metrics.gauge("storage.memory.used.bytes", used).gauge("storage.memory.limit.bytes", limit);
  }

  private static void addArcs(Replication replication, MetricsSnapshot metrics) {
    metrics.gauge("replication.possible.loss", (double) replication.arcsWithPossibleLoss());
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
        .gauge("replication.unserved.longest.seconds", longest.toMillis() / 1e3)
        .gauge("replication.degraded", (double) degraded)
        .gauge("replication.lag.entries", (double) lag);
  }
}
