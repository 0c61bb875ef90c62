package io.kringle.bench;

import io.kringle.KringleStore;
import io.kringle.bench.measure.Pacer;
import io.kringle.bench.measure.Percentiles;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/**
 * Generates a benchmark's background load: reads and writes of random keys at a fixed rate. Reads
 * and writes are equally frequent, unless reads are turned off, and do not wait for responses.
 * Latencies count from when an operation was due.
 */
final class SteadyLoad implements AutoCloseable {
  private final KringleStore store;
  private final int keys;
  private final byte[] value;
  private final boolean withReads;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Pacer pacer = new Pacer();

  /** Guarded by this, like the counts. */
  private long[] latencies = new long[1 << 16];

  private int count;
  private int failed;

  SteadyLoad(KringleStore store, int keys, int valueBytes, int perSecond) {
    this(store, keys, valueBytes, perSecond, true);
  }

  SteadyLoad(KringleStore store, int keys, int valueBytes, int perSecond, boolean withReads) {
    this.withReads = withReads;
    this.store = store;
    this.keys = keys;
    this.value = new byte[valueBytes];
    pacer.start(perSecond, (number, due) -> operate(due));
  }

  private void operate(long due) {
    String key = Preload.key(random.nextInt(keys));
    CompletionStage<?> answer =
        withReads && random.nextBoolean() ? store.get(key) : store.put(key, value);
    answer.whenComplete((result, failure) -> answered(System.nanoTime() - due, failure != null));
  }

  private synchronized void answered(long nanos, boolean isFailure) {
    if (count == latencies.length) {
      latencies = Arrays.copyOf(latencies, 2 * count);
    }
    latencies[count++] = nanos;
    failed += isFailure ? 1 : 0;
  }

  /** Returns the statistics since the previous call. */
  synchronized Window take() {
    long[] all = Arrays.copyOf(latencies, count);
    Arrays.sort(all);
    Window window =
        new Window(
            count,
            failed,
            Percentiles.millis(all, 50),
            Percentiles.millis(all, 99),
            Percentiles.millis(all, 100));
    count = 0;
    failed = 0;
    return window;
  }

  record Window(int operations, int failed, double medianMillis, double p99Millis, double max) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%d operations, %d failed, median %.2f ms, p99 %.2f ms, longest %.0f ms",
          operations,
          failed,
          medianMillis,
          p99Millis,
          max);
    }
  }

  @Override
  public void close() {
    pacer.stop();
  }
}
