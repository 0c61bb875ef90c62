package io.kringle.node.process;

import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.transport.tcp.TcpStats;

/** Collects the metrics of the TCP transport. */
final class TransportMetrics {
  private TransportMetrics() {}

  static void add(TcpStats stats, MetricsSnapshot metrics) {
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
        .counter("transport.dial.backs", stats.dialBacks())
        .counter("transport.refused.handshakes", stats.refusedHandshakes());
  }
}
