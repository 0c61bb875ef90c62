package io.kringle.blobs.runtime.net;

import io.kringle.blobs.BlobsConfig;
import io.kringle.node.spi.MetricsSnapshot;
import io.netty.channel.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * The threads, rate limits and memory budget that all blob connections of a node share. Confined to
 * the event loop, except for {@link #onLoop} and the counters.
 */
final class PieceTraffic {
  final EventLoop loop;

  /** Reads, writes and hashes pieces. The credit and the swarm's slots bound its queue. */
  final Executor disk;

  final BandwidthLimiter upload;
  final BandwidthLimiter download;
  final Counters counters;

  /** The bytes by which the windows of all connections may still exceed their guaranteed size. */
  int spareWindow = 32 << 20;

  /** The figures of the metrics. Thread-safe. */
  static final class Counters {
    final LongAdder sent = new LongAdder();
    final LongAdder received = new LongAdder();
    final LongAdder corrupt = new LongAdder();
    final LongAdder invalidFrames = new LongAdder();
    final LongAdder connections = new LongAdder();
    final LongAdder downloads = new LongAdder();

    void addTo(MetricsSnapshot metrics) {
      metrics
          .counter("blobs.sent.bytes", sent.sum())
          .counter("blobs.received.bytes", received.sum())
          .counter("blobs.pieces.corrupt", corrupt.sum())
          .counter("blobs.frames.invalid", invalidFrames.sum())
          .gauge("blobs.connections", connections.doubleValue())
          .gauge("blobs.downloads", downloads.doubleValue());
    }
  }

  PieceTraffic(EventLoop loop, Executor disk, BlobsConfig config, Counters counters) {
    this.loop = loop;
    this.disk = disk;
    this.counters = counters;
    upload = new BandwidthLimiter(loop, System::nanoTime, config.uploadRateBytes());
    download = new BandwidthLimiter(loop, System::nanoTime, config.downloadRateBytes());
  }

  /** Runs a task on the event loop, unless the loop has ended. */
  void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException ended) {
      // The engine has failed all pending operations.
    }
  }
}
