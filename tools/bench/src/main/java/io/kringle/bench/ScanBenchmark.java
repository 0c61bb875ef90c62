package io.kringle.bench;

import io.kringle.KeyResult;
import io.kringle.KringleStore;
import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import io.kringle.StoreWrite;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Percentiles;
import io.kringle.bench.measure.ResultLine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures whether reading 10 keys by prefix gets slower as other keys are added, on a ring of
 * three processes. It times a scan, a prefix watch until it is current, and one count of all keys.
 * The other keys sort on both sides of the prefix. Exits with code 1 if a median exceeds twice that
 * of the first size.
 */
public final class ScanBenchmark {
  private static final String DEFAULTS =
      "--durability memory,os --others 1000,1000000 --warm-up-millis 20000 --millis 2000";
  private static final String PREFIX = "user/42/";
  private static final int MATCHES = 10;
  private static final int BATCH = 2_000;
  private static final double MAX_RATIO = 2;

  private final KringleStore store;
  private final BenchOptions options;

  private ScanBenchmark(KringleStore store, BenchOptions options) {
    this.store = store;
    this.options = options;
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds = true;
    for (String durability : options.texts("durability")) {
      try (BenchRing ring =
          new BenchRing(NodeRole.PLAIN, durability, 3, 3, "open", "store.memory-share=0.7")) {
        ring.awaitReplicated();
        holds &= new ScanBenchmark(ring.node().store(), options).measure(durability);
      }
    }
    System.exit(holds ? 0 : 1);
  }

  private boolean measure(String durability) {
    put(IntStream.range(0, MATCHES).mapToObj(i -> PREFIX + i).toList());
    boolean holds = true;
    int stored = 0;
    double firstScan = 0;
    double firstWatch = 0;
    for (int others : options.numbers("others")) {
      for (int from = stored; from < others; from += BATCH) {
        int to = Math.min(others, from + BATCH);
        put(IntStream.range(from, to).mapToObj(i -> "user/" + i + "-other").toList());
      }
      // Cold code at the first size would flatter the ratio.
      Duration warmUp = options.millis(stored == 0 ? "warm-up-millis" : "millis");
      medianMillis(() -> scan() + watch(), warmUp);
      double scan = medianMillis(this::scan, options.millis("millis"));
      double watch = medianMillis(this::watch, options.millis("millis"));
      long begin = System.nanoTime();
      long all = store.count("").await();
      double count = (System.nanoTime() - begin) / 1e6;
      if (stored == 0) {
        firstScan = scan;
        firstWatch = watch;
      }
      stored = others;
      holds &=
          new ResultLine()
              .add("what=scan durability=%s others=%d", durability, others)
              .add("scan-ms=%.3f scan-ratio=%.2f", scan, scan / firstScan)
              .add("watch-ms=%.3f watch-ratio=%.2f", watch, watch / firstWatch)
              .add("counted=%d count-ms=%.0f", all, count)
              .printVerdict(scan <= MAX_RATIO * firstScan && watch <= MAX_RATIO * firstWatch);
    }
    return holds;
  }

  private void put(List<String> keys) {
    byte[] value = new byte[Load.PAYLOAD];
    List<StoreWrite> writes = keys.stream().map(key -> StoreWrite.put(key, value)).toList();
    store.writeAll(writes).await().forEach(KeyResult::get);
  }

  private static double medianMillis(LongSupplier nanos, Duration length) {
    LongStream.Builder samples = LongStream.builder();
    long begin = System.nanoTime();
    do {
      samples.add(nanos.getAsLong());
    } while (System.nanoTime() - begin < length.toNanos());
    return Percentiles.millis(samples.build().sorted().toArray(), 50);
  }

  private long scan() {
    long begin = System.nanoTime();
    return elapsed(begin, store.forEach(PREFIX, entry -> {}).await());
  }

  private long watch() {
    long begin = System.nanoTime();
    AtomicInteger entries = new AtomicInteger();
    CompletableFuture<Integer> current = new CompletableFuture<>();
    StoreWatch watch =
        store
            .watchPrefix(
                PREFIX,
                change -> {
                  if (change instanceof StoreChange.Entry) {
                    entries.incrementAndGet();
                  } else if (change instanceof StoreChange.Current) {
                    current.complete(entries.get());
                  }
                })
            .await();
    try (watch) {
      return elapsed(begin, current.join());
    }
  }

  private static long elapsed(long begin, long found) {
    if (found != MATCHES) {
      throw new IllegalStateException("expected " + MATCHES + " keys, but found " + found);
    }
    return System.nanoTime() - begin;
  }
}
