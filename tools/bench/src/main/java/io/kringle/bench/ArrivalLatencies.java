package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ProcessorTime;
import io.kringle.testkit.Pause;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Records the latencies of the messages that a benchmark's node receives, and reports them on
 * request. Each payload starts with its send time by {@link System#nanoTime}, which on Linux is the
 * same clock for all processes.
 */
final class ArrivalLatencies {

  private static final String TAKE = "arrivals ";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  private static final int SAMPLES = 1 << 15;

  /** Guarded by this, like the rest. */
  private final long[] latencies = new long[SAMPLES];

  private long count;

  private ArrivalLatencies() {}

  /** Registers the reporting service at a node. */
  static ArrivalLatencies at(Kringle node, String name) {
    ArrivalLatencies arrivals = new ArrivalLatencies();
    node.services().service(TAKE + name).handle((request, context) -> arrivals.take());
    return arrivals;
  }

  synchronized void record(byte[] payload) {
    latencies[(int) (count++ % SAMPLES)] = System.nanoTime() - ByteBuffer.wrap(payload).getLong();
  }

  private synchronized byte[] take() {
    int samples = (int) Math.min(count, SAMPLES);
    ByteBuffer all = ByteBuffer.allocate((samples + 1) * Long.BYTES).putLong(count);
    Arrays.stream(latencies, 0, samples).forEach(all::putLong);
    count = 0;
    return all.array();
  }

  /** Returns the arrivals at each node since the previous call. */
  static List<Batch> takeAll(BenchRing ring, String name) {
    return ring.ids().stream().map(id -> take(ring.node(), id, name)).toList();
  }

  private static Batch take(Kringle caller, String id, String name) {
    ByteBuffer all =
        ByteBuffer.wrap(caller.services().askId(id, TAKE + name, new byte[0], TIMEOUT).await());
    return new Batch(all.getLong(), all.asLongBuffer());
  }

  /** Takes the arrivals at all nodes until they add up to {@code expected}. */
  static List<Batch> await(BenchRing ring, String name, long expected) throws InterruptedException {
    long end = System.nanoTime() + BenchRing.SETTLE.toNanos();
    List<Batch> batches = new ArrayList<>();
    while (count(batches) < expected) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "only %d of %d messages arrived; lower --in-flight or --millis"
                .formatted(count(batches), expected));
      }
      Pause.of(POLL_INTERVAL);
      batches.addAll(takeAll(ring, name));
    }
    return batches;
  }

  static long count(List<Batch> batches) {
    return batches.stream().mapToLong(Batch::count).sum();
  }

  /** Summarizes a round that ends now, given the clock and the CPU time at its start. */
  static Measured summarize(List<Batch> batches, long begin, long processorBegin) {
    return Measured.of(
        count(batches),
        System.nanoTime() - begin,
        ProcessorTime.nanos() - processorBegin,
        batches.stream().flatMapToLong(Batch::stream));
  }

  /** A number of arrivals, and the most recent latencies in nanoseconds. */
  record Batch(long count, LongBuffer latencies) {
    LongStream stream() {
      return IntStream.range(0, latencies.limit()).mapToLong(latencies::get);
    }
  }
}
