package io.kringle.node.process;

import io.kringle.Health;
import io.kringle.NodeInfo;
import io.kringle.node.NodeStack;
import io.kringle.node.entry.SecondRingRisk;
import io.kringle.node.files.NodeSecurity;
import io.kringle.node.health.HealthCheck;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageSpace;
import io.kringle.storage.ReadMetrics;
import io.kringle.storage.SyncMetrics;
import io.kringle.transport.tcp.TcpStats;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * Reports the storage, sockets, credentials and event loop of a process in its node's status and
 * metrics.
 */
record HostMonitor(ArcStorage storage, NodeSecurity security, NodeRuntime runtime) {

  void attach(NodeStack stack, SecondRingRisk risk) {
    stack.setHost(this::vitals, risk);
    if (storage instanceof SyncMetrics onDisk) {
      onDisk.onSync(runtime.syncTimer());
    }
  }

  private NodeInfo.Vitals vitals(Health health) {
    HealthReport report = new HealthReport();
    security.health(report);
    runtime.health(report);
    return new NodeInfo.Vitals(
        HealthCheck.with(health, report),
        storage.storedBytes(),
        freeDiskBytes(),
        security.certificateExpiry());
  }

  private OptionalLong freeDiskBytes() {
    return storage.space() instanceof StorageSpace.Disk disk
        ? OptionalLong.of(disk.freeBytes())
        : OptionalLong.empty();
  }

  void measure(TcpStats stats, MetricsSnapshot metrics) {
    storage.storedBytes().ifPresent(bytes -> metrics.gauge("storage.stored.bytes", (double) bytes));
    freeDiskBytes().ifPresent(bytes -> metrics.gauge("storage.disk.free.bytes", (double) bytes));
    security
        .certificateExpiry()
        .map(Instant::getEpochSecond)
        .ifPresent(time -> metrics.gauge("certificate.expiry.timestamp.seconds", (double) time));
    if (storage instanceof SyncMetrics onDisk) {
      metrics.counter("storage.syncs", onDisk.syncs());
    }

    if (storage instanceof ReadMetrics reads) {
      metrics
          .counter("storage.cache.misses", reads.cacheMisses())
          .counter("storage.cache.miss.seconds", reads.missTime())
          .counter("storage.blocking.reads", reads.blockingReads());
    }
    metrics
        .gauge("transport.connections", stats.connections())
        .gauge("transport.queued.bytes", (double) stats.queuedBytes())
        .counter("transport.frames.in", stats.framesIn())
        .counter("transport.frames.out", stats.framesOut())
        .counter("transport.received.bytes", stats.bytesIn())
        .counter("transport.sent.bytes", stats.bytesOut())
        .counter("transport.dropped.full", stats.droppedFull())
        .counter("transport.dropped.too.large", stats.droppedTooLarge())
        .counter("transport.malformed", stats.malformed())
        .gauge("transport.tunnels", stats.tunnels())
        .counter("transport.refused.tunnels", stats.refusedTunnels())
        .counter("transport.dial.backs", stats.dialBacks())
        .counter("transport.refused.handshakes", stats.refusedHandshakes());
  }
}
