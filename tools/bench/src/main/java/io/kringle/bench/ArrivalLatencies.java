package io.kringle.bench;

import io.kringle.Kringle;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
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
  private static final String LAST = "last ";
  private static final String TAKE = "arrivals ";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int SAMPLES = 1 << 15;

  /** Guarded by this, like the rest. */
  private final long[] latencies = new long[SAMPLES];

  private long count;
  private long sequence;
  private long last;

  private ArrivalLatencies() {}

  /** Registers the reporting services at a node. */
  static ArrivalLatencies at(Kringle node, String name) {
    ArrivalLatencies arrivals = new ArrivalLatencies();
    node.services().service(LAST + name).handle((request, context) -> arrivals.lastSequence());
    node.services().service(TAKE + name).handle((request, context) -> arrivals.take());
    return arrivals;
  }

  synchronized void record(byte[] payload, long number) {
    last = System.nanoTime();
    latencies[(int) (count++ % SAMPLES)] = last - ByteBuffer.wrap(payload).getLong();
    sequence = number;
  }

  private synchronized byte[] lastSequence() {
    return ByteBuffer.allocate(Long.BYTES).putLong(sequence).array();
  }

  private synchronized byte[] take() {
    int samples = (int) Math.min(count, SAMPLES);
    ByteBuffer all = ByteBuffer.allocate((samples + 2) * Long.BYTES).putLong(count).putLong(last);
    Arrays.stream(latencies, 0, samples).forEach(all::putLong);
    count = 0;
    return all.array();
  }

  /** Returns the sequence number of the last message that arrived at a node. */
  static long lastSequence(Kringle caller, String id, String name) {
    return ByteBuffer.wrap(ask(caller, id, LAST + name)).getLong();
  }

  /** Returns the arrivals at each node since the previous call. */
  static List<Batch> takeAll(BenchRing ring, String name) {
    return ring.ids().stream().map(id -> take(ring.node(), id, name)).toList();
  }

  private static Batch take(Kringle caller, String id, String name) {
    ByteBuffer all = ByteBuffer.wrap(ask(caller, id, TAKE + name));
    long count = all.getLong();
    long last = all.getLong();
    return new Batch(count, last, all.asLongBuffer());
  }

  private static byte[] ask(Kringle caller, String id, String service) {
    return Stages.await(caller.services().askId(id, service, new byte[0], TIMEOUT));
  }

  /** A number of arrivals, the time of the last, and the most recent latencies in nanoseconds. */
  record Batch(long count, long last, LongBuffer latencies) {
    LongStream stream() {
      return IntStream.range(0, latencies.limit()).mapToLong(latencies::get);
    }
  }
}
