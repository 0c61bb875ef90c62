package io.kringle.bench;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/**
 * Generates closed-loop load: a fixed number of requests in flight until the time is over. Answers
 * are counted on one thread.
 */
final class Load {
  private static final int SAMPLES = 1 << 20;

  /** Bytes of a request or a value. */
  static final int PAYLOAD = 100;

  private final int inFlight;
  private final byte[] payload = new byte[PAYLOAD];
  private final long processorBegin = ProcessorTime.nanos();
  private final long begin = System.nanoTime();
  private final long end;
  private final long[] latencies = new long[SAMPLES];
  private final CountDownLatch drained = new CountDownLatch(1);
  private int answered;
  private int open;
  private long last;

  Load(int inFlight, Duration length) {
    this.inFlight = inFlight;
    open = inFlight;
    end = begin + length.toNanos();
  }

  int inFlight() {
    return inFlight;
  }

  /** How many were answered. */
  int answered() {
    return answered;
  }

  byte[] payload() {
    return payload;
  }

  /** Asks for so many at a time until the time is over, and waits for the last answer. */
  Measured drive(Kringle node, Function<Load, CompletionStage<?>> operation)
      throws InterruptedException {
    // All but the first come from the node's loop.
    node.describe()
        .thenAccept(
            onTheLoop -> {
              for (int i = 0; i < inFlight; i++) {
                ask(operation);
              }
            });
    return await();
  }

  private void ask(Function<Load, CompletionStage<?>> operation) {
    long asked = System.nanoTime();
    operation
        .apply(this)
        .whenComplete(
            (answer, failure) -> {
              if (failure != null) {
                System.err.println("failed: " + failure.getMessage());
                Runtime.getRuntime().halt(2);
              }
              if (answered(System.nanoTime() - asked)) {
                ask(operation);
              }
            });
  }

  /** Counts an answer; whether the next request is to be sent. */
  boolean answered(long nanos) {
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

  Measured await() throws InterruptedException {
    drained.await();
    long processorNanos = ProcessorTime.nanos() - processorBegin;
    long[] all = Arrays.copyOf(latencies, Math.min(answered, SAMPLES));
    Arrays.sort(all);
    return Measured.of(answered, last - begin, all, processorNanos);
  }

  /**
   * What came of it.
   *
   * @param rate answers in a second
   * @param medianMicros median latency
   * @param p99Micros 99th percentile
   * @param p999Micros 99.9th percentile
   * @param processorMicros processor time of all processes together, for one answer
   */
  record Measured(
      double rate,
      double medianMicros,
      double p99Micros,
      double p999Micros,
      double processorMicros) {
    /** Of what was not measured. */
    static final Measured NOTHING =
        new Measured(Double.NaN, Double.NaN, Double.NaN, Double.NaN, Double.NaN);

    /**
     * Sums up.
     *
     * @param count all answers
     * @param nanos how long they took together
     * @param sorted latencies of some of them in nanoseconds, ascending
     * @param processorNanos processor time of all processes meanwhile
     */
    static Measured of(long count, long nanos, long[] sorted, long processorNanos) {
      return new Measured(
          count * 1e9 / nanos,
          Percentiles.millis(sorted, 50) * 1e3,
          Percentiles.millis(sorted, 99) * 1e3,
          Percentiles.millis(sorted, 99.9) * 1e3,
          processorNanos / 1e3 / count);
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
