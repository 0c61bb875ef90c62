package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.bench.measure.WrittenBytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Runs the gets and overwrites with which a client uses far more records than fit in the cache.
 * Rounds on the fast disk alternate with rounds on a {@link SlowDisk}. Meanwhile a second client
 * probes the latency of operations that need no disk read.
 */
final class UncachedLoad {
  private static final int VALUE_BYTES = 1_000;
  private static final int INSERT_SLICE = 20_000;
  private static final double RATE_TARGET = 0.4;
  private static final double LATENCY_TARGET = 3;

  private static final int PROBES_PER_SECOND = 100;

  /** The number of keys, leases and topics to probe: enough to involve all three leaders. */
  private static final int NAMES = 16;

  private static final Duration TTL = Duration.ofHours(1);

  private final BenchOptions options;
  private final SlowDisk disk;
  private final Kringle client;
  private final List<Probe> probes = new ArrayList<>();
  private final AtomicInteger repeatedInserts = new AtomicInteger();
  private int records;

  /** An operation on the name with a given number. */
  private record Probe(String name, IntFunction<CompletionStage<?>> operation) {}

  /** The results of the load, and of each probe. */
  private record Round(Measured load, List<Measured> probes) {
    long failures() {
      return load.failures() + probes.stream().mapToLong(Measured::failures).sum();
    }
  }

  private record Pair(Round fast, Round slow) {}

  private UncachedLoad(BenchOptions options, SlowDisk disk, Kringle client) {
    this.options = options;
    this.disk = disk;
    this.client = client;
  }

  /** Returns whether the targets were met. */
  static boolean measure(BenchOptions options) throws IOException, InterruptedException {
    SlowDisk disk = new SlowDisk();
    try (BenchRing ring =
        BenchRing.ofThree(
            NodeRole.PLAIN,
            "os",
            "store.rocksdb.cache=" + options.number("cache-mib") + "MiB",
            "store.rocksdb.memtable=" + options.number("memtable-mib") + "MiB")) {

      try (Kringle client = ring.startClient();
          Kringle prober = ring.startClient()) {
        UncachedLoad benchmark = new UncachedLoad(options, disk, client);
        benchmark.insertAll();
        benchmark.prepareProbes(prober);
        boolean holds = benchmark.compare("get", benchmark::get);
        return benchmark.compare("overwrite", benchmark::overwrite) && holds;
      } finally {
        disk.setSlow(false);
      }
    }
  }

  /** Inserts the records, or as many as the time allows. */
  private void insertAll() throws InterruptedException {
    int wanted = options.number("records");
    long before = WrittenBytes.total();
    long begin = System.nanoTime();
    while (records < wanted
        && System.nanoTime() - begin < options.seconds("insert-seconds").toNanos()) {
      int first = records;
      records = Math.min(wanted, first + INSERT_SLICE);
      Load.preload(records - first, number -> insert(RandomRecords.key(first + number)));
    }
    new ResultLine()
        .add(
            "what=insert records=%d rate=%.0f",
            records, records * 1e9 / (System.nanoTime() - begin))
        .add("repeated=%d", repeatedInserts.get())
        .printWithLoad();
    RandomRecords.printAmplification("insert", WrittenBytes.total() - before, records, VALUE_BYTES);
  }

  /** Tries twice, so that one timeout does not end a run of several minutes. */
  private CompletionStage<?> insert(String key) {
    return put(key)
        .onLoop()
        .thenRun(() -> {})
        .onLoop()
        .exceptionallyCompose(failure -> {
          repeatedInserts.incrementAndGet();
          return put(key).onLoop().thenRun(() -> {});
        });
  }

  private void prepareProbes(Kringle prober) {
    long[] tokens = new long[NAMES];
    for (int i = 0; i < NAMES; i++) {
      prober.store().put(name(i), Load.payload()).await();
      prober.topics().publish(name(i), Load.payload()).await();
      tokens[i] = prober.leases().acquireDetached(name(i), "prober", TTL, TTL).await().token();
    }
    probes.add(new Probe("cached-get", i -> prober.store().get(name(i))));
    probes.add(new Probe("renewal", i -> prober.leases().renew(name(i), tokens[i])));
    probes.add(new Probe("publish", i -> prober.topics().publish(name(i), Load.payload())));
  }

  private static String name(int number) {
    return "probe-" + number;
  }

  private CompletionStage<?> get() {
    return client.store().get(randomKey());
  }

  private CompletionStage<?> overwrite() {
    return put(randomKey());
  }

  private KringleFuture<?> put(String key) {
    return client.store().put(key, RandomRecords.value(VALUE_BYTES));
  }

  private String randomKey() {
    return RandomRecords.key(ThreadLocalRandom.current().nextInt(records));
  }

  private boolean compare(String what, Supplier<CompletionStage<?>> operation)
      throws IOException, InterruptedException {
    for (int i = 0; i < Math.min(2, options.number("warm-up")); i++) {
      round(false, operation);
    }
    List<Pair> pairs = new ArrayList<>();
    for (int i = 0; i < options.number("rounds"); i++) {
      pairs.add(new Pair(round(false, operation), round(true, operation)));
    }
    double fast = Rounds.median(pairs, pair -> pair.fast().load().rate());
    double slow = Rounds.median(pairs, pair -> pair.slow().load().rate());
    long failures =
        pairs.stream().mapToLong(pair -> pair.fast().failures() + pair.slow().failures()).sum();
    boolean holds =
        new ResultLine()
            .add("what=%s fast=%.0f/s slow=%.0f/s failures=%d", what, fast, slow, failures)
            .add("ratio=%.2f target=%.1f", slow / fast, RATE_TARGET)
            .printVerdict(slow / fast >= RATE_TARGET && failures == 0);
    for (int probe = 0; probe < probes.size(); probe++) {
      holds &= printLatency(what, pairs, probe);
    }
    return holds;
  }

  private boolean printLatency(String during, List<Pair> pairs, int probe) {
    double fast = Rounds.median(pairs, pair -> pair.fast().probes().get(probe).micros(99));
    double slow = Rounds.median(pairs, pair -> pair.slow().probes().get(probe).micros(99));
    return new ResultLine()
        .add("what=%s during=%s", probes.get(probe).name(), during)
        .add("fast-p99-us=%.0f slow-p99-us=%.0f", fast, slow)
        .add("ratio=%.2f target=%.0f", slow / fast, LATENCY_TARGET)
        .printVerdict(slow / fast <= LATENCY_TARGET);
  }

  private Round round(boolean isSlow, Supplier<CompletionStage<?>> operation)
      throws IOException, InterruptedException {
    disk.setSlow(isSlow);
    List<Measured> results = new ArrayList<>();
    run(0, operation, results);
    return new Round(results.get(probes.size()), results.subList(0, probes.size()));
  }

  /**
   * Runs the load within the open loops of the probes from {@code first} on. Inserts the results of
   * the probes in their order, followed by that of the load.
   */
  private void run(int first, Supplier<CompletionStage<?>> operation, List<Measured> results)
      throws IOException, InterruptedException {
    if (first == probes.size()) {
      CompletionStage<?> onLoop = client.describe().onLoop();
      results.add(
          Load.closedLoop(
              options.number("in-flight"), options.millis("millis"), onLoop::thenRun, operation));
      return;
    }
    Measured probed =
        Load.openLoop(
            PROBES_PER_SECOND,
            number -> probes.get(first).operation().apply(number % NAMES),
            () -> run(first + 1, operation, results));
    results.add(0, probed);
  }
}
