package io.kringle.bench.measure;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.BoundedMap;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipFile;

/** The benchmark loads that run on both Kringle's caches and those of other systems. */
public final class CacheRounds {

  /** Real traces from the LIRS paper (Jiang and Zhang 2002), as Caffeine's simulator ships them. */
  public static final List<String> TRACES = List.of("sprite", "multi3", "gli");

  /** The sizes of the caches, in entries. */
  public static final List<Integer> SIZES = List.of(500, 1_000, 1_500);

  public static final List<Integer> VALUE_BYTES = List.of(1_000, 500_000);

  private static final String TRACE_FILE =
      "com/github/benmanes/caffeine/cache/simulator/parser/lirs/%s.trace.gz";
  private static final Duration ROUND = Duration.ofSeconds(3);
  private static final int WARM_UP_ROUNDS = 6;
  private static final int MIN_ROUNDS = 3;
  private static final int TURNOVERS = 10;

  private CacheRounds() {}

  /** A cache under test. Its methods may block. */
  public interface Subject {
    boolean contains(String key);

    CompletionStage<?> put(String key, byte[] value);

    void clear();
  }

  /** Hit rates in percent. */
  public record HitRates(double measured, double lru) {
    public ResultLine describe(String trace, int size, long entries) {
      return new ResultLine()
          .add("what=hit-rate trace=%s size=%d entries=%d", trace, size, entries)
          .add("percent=%.1f lru-percent=%.1f", measured, lru);
    }
  }

  /** Returns a key. All keys have the same length, so that all entries have the same size. */
  public static String key(long number) {
    return String.format(Locale.ROOT, "%010d", number);
  }

  /** Replays a trace, one request at a time, in an empty cache and in an exact LRU cache. */
  public static HitRates replay(String trace, int size, Subject cache) throws IOException {
    List<String> keys = read(trace);
    Map<String, Boolean> lru = BoundedMap.lru(size);
    int hits = 0;
    int lruHits = 0;
    for (String key : keys) {
      lruHits += lru.put(key, true) == null ? 0 : 1;
      if (cache.contains(key)) {
        hits++;
      } else {
        cache.put(key, Load.payload()).toCompletableFuture().join();
      }
    }
    return new HitRates(100.0 * hits / keys.size(), 100.0 * lruHits / keys.size());
  }

  private static List<String> read(String trace) throws IOException {
    try (ZipFile jar = new ZipFile(System.getProperty("bench.traces"));
        InputStream input =
            new GZIPInputStream(jar.getInputStream(jar.getEntry(TRACE_FILE.formatted(trace))))) {
      return new String(input.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.matches("[0-9]+"))
          .map(line -> key(Long.parseLong(line)))
          .toList();
    }
  }

  /** Median puts per second, and the numbers of all puts. */
  public record Rates(double notFull, double full, long written, long failures) {
    public ResultLine describe(int valueBytes) {
      return new ResultLine()
          .add("what=fill value-bytes=%d written-mib=%d", valueBytes, written * valueBytes >> 20)
          .add("not-full-rate=%.0f full-rate=%.0f ratio=%.2f", notFull, full, full / notFull)
          .add("failures=%d", failures);
    }
  }

  /** Writes to a quarter of the cache, and then new keys for at least ten times its budget. */
  public static Rates fill(long budgetBytes, int valueBytes, Subject cache)
      throws InterruptedException {
    byte[] value = new byte[valueBytes];
    long capacity = budgetBytes / valueBytes;
    AtomicLong next = new AtomicLong();
    Rounds.Round<Measured> fresh = round(() -> cache.put(key(next.getAndIncrement()), value));
    List<Measured> all = Rounds.run(WARM_UP_ROUNDS, fresh);
    cache.clear();
    List<Measured> notFull =
        Rounds.run(
            MIN_ROUNDS,
            round(() -> cache.put(key(next.getAndIncrement() % (capacity / 4)), value)));
    long first = next.get();
    while (next.get() - first < capacity) {
      all.add(fresh.run());
    }
    first = next.get();
    List<Measured> full = new ArrayList<>();
    while (full.size() < MIN_ROUNDS || next.get() - first < TURNOVERS * capacity) {
      full.add(fresh.run());
    }
    cache.clear();
    all.addAll(notFull);
    all.addAll(full);
    all.stream()
        .flatMap(round -> round.firstFailure().stream())
        .findFirst()
        .ifPresent(failure -> System.err.println("first failure: " + failure));
    return new Rates(
        Rounds.median(notFull, Measured::rate),
        Rounds.median(full, Measured::rate),
        next.get() - first,
        all.stream().mapToLong(Measured::failures).sum());
  }

  private static Rounds.Round<Measured> round(Supplier<CompletionStage<?>> put) {
    return () -> Load.closedLoop(Load.SATURATING, ROUND, Load.THREADS, put);
  }
}
