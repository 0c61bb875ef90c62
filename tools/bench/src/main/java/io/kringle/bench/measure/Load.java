package io.kringle.bench.measure;

import io.kringle.Kringle;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/**
 * Generates closed-loop load for a benchmark: keeps a fixed number of requests in flight for a
 * given time. Responses are counted on one thread.
 */
public final class Load {
  private static final int SAMPLES = 1 << 20;

  /** Bytes of a request or a value. */
  public static final int PAYLOAD = 100;

  private static final byte[] ZEROS = new byte[PAYLOAD];

  private final int inFlight;
  private final long processorBegin = ProcessorTime.nanos();
  private final long begin = System.nanoTime();
  private final long end;
  private final long[] latencies = new long[SAMPLES];
  private final CountDownLatch drained = new CountDownLatch(1);
  private int answered;
  private int open;
  private long last;

  public Load(int inFlight, Duration length) {
    this.inFlight = inFlight;
    open = inFlight;
    end = begin + length.toNanos();
  }

  public int inFlight() {
    return inFlight;
  }

  public int answered() {
    return answered;
  }

  public static byte[] payload() {
    return ZEROS;
  }

  /** Returns a payload that starts with the current {@link System#nanoTime}. */
  public static byte[] stamped() {
    return ByteBuffer.allocate(PAYLOAD).putLong(System.nanoTime()).array();
  }

  /** Keeps requests in flight until the time is over, and waits for the last response. */
  public Measured drive(Kringle node, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    // Start on the node's loop, where the responses arrive.
    node.describe()
        .thenAccept(
            onTheLoop -> {
              for (int i = 0; i < inFlight; i++) {
                send(operation);
              }
            });
    return await();
  }

  private void send(Supplier<CompletionStage<?>> operation) {
    long sent = System.nanoTime();
    operation
        .get()
        .whenComplete(
            (answer, failure) -> {
              if (failure != null) {
                System.err.println("failed: " + failure.getMessage());
                Runtime.getRuntime().halt(2);
              }
              if (answered(System.nanoTime() - sent)) {
                send(operation);
              }
            });
  }

  /** Records a response, and returns whether to send another request. */
  public boolean answered(long nanos) {
    latencies[answered++ % SAMPLES] = nanos;
    last = System.nanoTime();
    if (last < end) {
      return true;
    }
    if (--open == 0) {
      drained.countDown();
    }
    return false;
  }

  public Measured await() throws InterruptedException {
    drained.await();
    long processorNanos = ProcessorTime.nanos() - processorBegin;
    long[] all = Arrays.copyOf(latencies, Math.min(answered, SAMPLES));
    Arrays.sort(all);
    return Measured.of(answered, last - begin, all, processorNanos);
  }

  /**
   * The result of one round.
   *
   * @param rate responses per second
   * @param processorMicros CPU time of all processes per response
   */
  public record Measured(
      double rate,
      double medianMicros,
      double p99Micros,
      double p999Micros,
      double processorMicros) {
    public static final Measured NOTHING =
        new Measured(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);

    /** Summarizes {@code count} responses in {@code nanos}, from a sorted sample of latencies. */
    public static Measured of(long count, long nanos, long[] sorted, long processorNanos) {
      return new Measured(
          count * 1e9 / nanos,
          Percentiles.millis(sorted, 50) * 1e3,
          Percentiles.millis(sorted, 99) * 1e3,
          Percentiles.millis(sorted, 99.9) * 1e3,
          processorNanos / 1e3 / count);
    }

    public void print(String durability, int inFlight, String what) {
      System.out.printf(
          Locale.ROOT, "%-6s %2d in flight: %-9s %s%n", durability, inFlight, what, this);
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%,9.0f/s, median %,6.1f µs, p99 %,6.1f µs, p99.9 %,6.1f µs, processor time %,6.1f µs",
          rate,
          medianMicros,
          p99Micros,
          p999Micros,
          processorMicros);
    }
  }
}
