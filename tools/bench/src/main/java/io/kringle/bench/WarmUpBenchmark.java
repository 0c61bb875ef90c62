package io.kringle.bench;

import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.ResultLine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/**
 * Measures puts per second in consecutive windows after a cold start of three nodes. The target is
 * that no window after the third falls below 0.8 of the median: a later dip means that the JVM has
 * discarded compiled code.
 */
public final class WarmUpBenchmark {
  private static final String DEFAULTS =
      "--durability memory --windows 12 --millis 10000 --in-flight 64";
  private static final int KEYS = 10_000;
  private static final int COLD_WINDOWS = 3;

  private final BenchRing ring;
  private int lastKey;

  private WarmUpBenchmark(BenchRing ring) {
    this.ring = ring;
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    if (options.number("windows") <= COLD_WINDOWS) {
      throw new IllegalArgumentException("--windows must be greater than " + COLD_WINDOWS);
    }
    for (String durability : options.texts("durability")) {
      BenchRing.measure(
          NodeRole.PLAIN,
          durability,
          ring -> new WarmUpBenchmark(ring).measure(durability, options));
    }
  }

  private boolean measure(String durability, BenchOptions options) throws InterruptedException {
    Duration window = options.millis("millis");
    double[] rates = new double[options.number("windows")];
    for (int i = 0; i < rates.length; i++) {
      long compiled = compilationMillis();
      Load.Measured measured = ring.drive(options.number("in-flight"), window, this::put);
      rates[i] = measured.rate();
      System.out.printf(
          Locale.ROOT,
          "window %2d: %s, compiling %,5d ms%n",
          i + 1,
          measured,
          compilationMillis() - compiled);
    }
    double lowest = Arrays.stream(rates).skip(COLD_WINDOWS).min().orElseThrow();
    Arrays.sort(rates);
    double median = rates[rates.length / 2];
    new ResultLine()
        .add("durability=%s median=%.0f lowest=%.0f", durability, median, lowest)
        .add("ratio=%.2f target=0.80", lowest / median)
        .printWithLoad();
    return true;
  }

  /** Returns the elapsed time of this JVM's compilations. */
  private static long compilationMillis() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
  }

  private CompletionStage<?> put() {
    lastKey = (lastKey + 1) % KEYS;
    return ring.node().store().put("key-" + lastKey, Load.payload());
  }
}
