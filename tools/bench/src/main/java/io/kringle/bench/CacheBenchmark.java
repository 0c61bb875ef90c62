package io.kringle.bench;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.kringle.CacheOptions;
import io.kringle.CacheStatus;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleFuture;
import io.kringle.Lease;
import io.kringle.bench.measure.CacheRounds;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Measures caches on three processes: hit rates, writes to a full cache, a miss of many callers,
 * and the near cache. Exits with code 1 if a target is missed.
 */
public final class CacheBenchmark {

  private static final String DEFAULTS = "--durability memory --parts fill,hit-rate,miss,near";
  private static final double HIT_RATE_TARGET_POINTS = 2;
  private static final double FILL_TARGET_RATIO = 0.6;
  private static final double MISS_TARGET_MILLIS = 100;
  private static final double NEAR_TARGET_RATIO = 5;
  private static final int OTHER_WORK_PER_SECOND = 20;
  private static final int CALLERS_PER_NODE = 100;
  private static final Duration LOAD_TIME = Duration.ofMillis(200);
  private static final int MISS_ROUNDS = 20;
  private static final int NEAR_KEYS = 1_024;
  private static final int NEAR_READS = 20_000_000;
  private static final Duration TTL = Duration.ofSeconds(10);

  private final BenchRing ring;
  private final Kringle node;

  private CacheBenchmark(BenchRing ring) {
    this.ring = ring;
    node = ring.node();
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds;
    try (BenchRing ring = BenchRing.ofThree(NodeRole.CACHE_READER, options.text("durability"))) {
      CacheBenchmark benchmark = new CacheBenchmark(ring);
      holds =
          options.runParts(
              "parts",
              Map.of(
                  "hit-rate", benchmark::hitRates,
                  "fill", benchmark::fill,
                  "miss", benchmark::miss,
                  "near", benchmark::near));
    }
    System.exit(holds ? 0 : 1);
  }

  private record Handle(KringleCache<byte[]> cache) implements CacheRounds.Subject {
    @Override
    public boolean contains(String key) {
      return cache.get(key).await().isPresent();
    }

    @Override
    public CompletionStage<?> put(String key, byte[] value) {
      return cache.put(key, value);
    }

    @Override
    public void clear() {
      cache.clear().await();
    }
  }

  private Handle handle(String name, CacheOptions options) {
    return new Handle(node.caches().cache(name, byte[].class, options));
  }

  private CacheStatus status(String name) {
    return node.caches().list(name).await().get(0);
  }

  private boolean hitRates() throws IOException {
    Handle probe = handle("trace", CacheOptions.DEFAULT);
    probe.cache().put(CacheRounds.key(0), Load.payload()).await();
    long entryBytes = status("trace").bytes();
    boolean holds = true;
    for (String trace : CacheRounds.TRACES) {
      for (int size : CacheRounds.SIZES) {
        Handle cache = handle("trace", CacheOptions.DEFAULT.withMaxBytes(size * entryBytes));
        cache.clear();
        CacheRounds.HitRates rates = CacheRounds.replay(trace, size, cache);
        holds &=
            rates
                .describe(trace, size, status("trace").entries())
                .printVerdict(rates.lru() - rates.measured() <= HIT_RATE_TARGET_POINTS);
      }
    }
    probe.clear();
    return holds;
  }

  private boolean fill() throws IOException, InterruptedException {
    long budget = BenchRing.metric(node, "kringle_caches_budget_bytes ");
    Handle cache = handle("fill", CacheOptions.DEFAULT);
    boolean holds = true;
    for (int valueBytes : CacheRounds.VALUE_BYTES) {
      List<CacheRounds.Rates> result = new ArrayList<>();
      Measured other =
          Load.openLoop(
              OTHER_WORK_PER_SECOND,
              this::taskAndLease,
              () -> result.add(CacheRounds.fill(budget, valueBytes, cache)));
      CacheRounds.Rates rates = result.get(0);
      holds &=
          rates
              .describe(valueBytes)
              .add("budget-mib=%d other-work=%d", budget >> 20, other.count())
              .add("other-failures=%d other-p99-ms=%.0f", other.failures(), other.micros(99) / 1e3)
              .printVerdict(
                  rates.failures() + other.failures() == 0
                      && rates.full() >= FILL_TARGET_RATIO * rates.notFull());
    }
    return holds;
  }

  private CompletionStage<?> taskAndLease(int number) {
    return node.tasks()
        .queue(TaskBenchmark.QUEUE, byte[].class)
        .enqueue(Load.stamped())
        .onLoop()
        .thenCompose(task -> node.leases().acquire("lease-" + number, TTL, TTL))
        .onLoop()
        .thenCompose(Lease::release);
  }

  /**
   * Returns the commands of a node: a key lets its callers ask for it, and {@code wait} responds
   * with the number of their loads and the {@link System#nanoTime} of the last result.
   */
  static UnaryOperator<String> reader(Kringle node) {
    KringleCache<byte[]> cache = node.caches().cache("miss", byte[].class);
    AtomicInteger loads = new AtomicInteger();
    KringleCache.Loader<byte[]> loader =
        key -> {
          loads.incrementAndGet();
          node.clock().sleep(LOAD_TIME);
          return Load.payload();
        };
    List<KringleFuture<Long>> callers = new ArrayList<>();
    return line -> {
      if (line.equals("wait")) {
        long last = callers.stream().mapToLong(KringleFuture::await).max().orElseThrow();
        callers.clear();
        return loads.getAndSet(0) + " " + last;
      }
      for (int i = 0; i < CALLERS_PER_NODE; i++) {
        callers.add(cache.get(line, loader).onLoop().thenApply(value -> System.nanoTime()));
      }
      return "started";
    };
  }

  private boolean miss() throws IOException {
    UnaryOperator<String> own = reader(node);
    List<Double> delays = new ArrayList<>();
    int maxLoads = 0;
    for (int round = 0; round < 2 * MISS_ROUNDS; round++) {
      long begin = System.nanoTime();
      askAll(own, "key-" + round);
      List<String[]> results = askAll(own, "wait").stream().map(it -> it.split(" ", -1)).toList();
      int loads = results.stream().mapToInt(each -> Integer.parseInt(each[0])).sum();
      long last = results.stream().mapToLong(each -> Long.parseLong(each[1])).max().orElseThrow();
      maxLoads = Math.max(maxLoads, loads);
      delays.add((last - begin - LOAD_TIME.toNanos()) / 1e6);
    }
    List<Double> warm = delays.subList(MISS_ROUNDS, delays.size());
    return new ResultLine()
        .add("what=miss callers=%d loads=%d", BenchRing.COPIES * CALLERS_PER_NODE, maxLoads)
        .add("first-ms=%.0f median-ms=%.0f", delays.get(0), Rounds.median(warm, delay -> delay))
        .add("worst-ms=%.0f", Collections.max(warm))
        .printVerdict(maxLoads == 1 && Collections.max(warm) <= MISS_TARGET_MILLIS);
  }

  private List<String> askAll(UnaryOperator<String> own, String command) throws IOException {
    List<String> responses = new ArrayList<>(List.of(own.apply(command)));
    for (BenchRing.Other other : ring.others()) {
      responses.add(other.process().ask(command));
    }
    return responses;
  }

  /** The target applies to a Caffeine cache without expiry, which need not read the clock. */
  private boolean near() throws InterruptedException {
    KringleCache<byte[]> near = handle("near", CacheOptions.DEFAULT.withNearCache(4 << 20)).cache();
    Cache<String, byte[]> plain = Caffeine.newBuilder().maximumSize(4L * NEAR_KEYS).build();
    Cache<String, byte[]> expiring =
        Caffeine.newBuilder()
            .maximumSize(4L * NEAR_KEYS)
            .expireAfterWrite(Duration.ofHours(1))
            .build();
    String[] keys = IntStream.range(0, NEAR_KEYS).mapToObj(CacheRounds::key).toArray(String[]::new);
    for (String key : keys) {
      near.put(key, Load.payload()).await();
      plain.put(key, Load.payload());
      expiring.put(key, Load.payload());
    }
    double own = nanosPerRead(keys, key -> near.get(key).await().orElseThrow());
    double other = nanosPerRead(keys, key -> Objects.requireNonNull(plain.getIfPresent(key)));
    double timed = nanosPerRead(keys, key -> Objects.requireNonNull(expiring.getIfPresent(key)));
    return new ResultLine()
        .add("what=near ns=%.1f caffeine-ns=%.1f ratio=%.2f", own, other, own / other)
        .add("expiring-caffeine-ns=%.1f", timed)
        .printVerdict(own <= NEAR_TARGET_RATIO * other);
  }

  private static double nanosPerRead(String[] keys, Function<String, byte[]> read)
      throws InterruptedException {
    Rounds.Round<Double> round =
        () -> {
          long begin = System.nanoTime();
          long bytes = 0;
          for (int i = 0; i < NEAR_READS; i++) {
            bytes += read.apply(keys[i % NEAR_KEYS]).length;
          }
          return (double) (System.nanoTime() - begin) * Load.PAYLOAD / (double) bytes;
        };
    return Rounds.median(Rounds.run(5, round), nanos -> nanos);
  }
}
