package io.kringle.bench;

import io.kringle.Kringle;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.util.Arrays;

/**
 * Records the messages that arrive at a node with their latencies, and reports them on request. All
 * of it begins with the time at which it was sent, by {@link System#nanoTime}: on Linux that is the
 * same clock for all processes.
 */
final class Arrivals {
  private static final String HEARD = "heard ";
  private static final String TAKE = "arrivals ";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The last so many are told of. */
  private static final int SAMPLES = 1 << 15;

  /** Guarded by this, like the rest. */
  private final long[] latencies = new long[SAMPLES];

  private long count;
  private long sequence;
  private long last;

  private Arrivals() {}

  /** At a node, under this name. */
  static Arrivals at(Kringle node, String name) {
    Arrivals arrivals = new Arrivals();
    node.services().service(HEARD + name).handle((asked, context) -> arrivals.heard());
    node.services().service(TAKE + name).handle((asked, context) -> arrivals.take());
    return arrivals;
  }

  /** Something has come, with this number if it has one. */
  synchronized void came(byte[] payload, long number) {
    last = System.nanoTime();
    latencies[(int) (count++ % SAMPLES)] = last - ByteBuffer.wrap(payload).getLong();
    sequence = number;
  }

  private synchronized byte[] heard() {
    return ByteBuffer.allocate(Long.BYTES).putLong(sequence).array();
  }

  private synchronized byte[] take() {
    int samples = (int) Math.min(count, SAMPLES);
    ByteBuffer all = ByteBuffer.allocate((samples + 2) * Long.BYTES).putLong(count).putLong(last);
    Arrays.stream(latencies, 0, samples).forEach(all::putLong);
    count = 0;
    return all.array();
  }

  /** The number of what came to a node last. */
  static long heard(Kringle asker, String id, String name) {
    return ByteBuffer.wrap(ask(asker, id, HEARD + name)).getLong();
  }

  /** What came to a node since this was asked last. */
  static Heard take(Kringle asker, String id, String name) {
    ByteBuffer all = ByteBuffer.wrap(ask(asker, id, TAKE + name));
    long count = all.getLong();
    long last = all.getLong();
    return new Heard(count, last, all.asLongBuffer());
  }

  private static byte[] ask(Kringle asker, String id, String service) {
    return asker.services().askId(id, service, new byte[0], TIMEOUT).toCompletableFuture().join();
  }

  /**
   * What came.
   *
   * @param last when
   * @param latencies nanoseconds on the way, of the last ones
   */
  record Heard(long count, long last, LongBuffer latencies) {}
}
