package io.kringle.bench;

import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Measures the store's throughput of reads, writes, conditional updates and increments for each
 * durability. It uses the Java API of one of three nodes in three processes, with three replicas
 * and by default 100-byte values under 10 000 keys. Prints rounds in turn and their medians, and
 * the ratio of each median rate to that of {@code memory} in the same run. All increments go to one
 * key, and their rate is also given as a share of the put rate.
 */
public final class StoreBenchmark {

  private static final int WARM_UP_IN_FLIGHT = 64;
  private static final String DEFAULTS =
      "--durability memory,os,fsync --what get,put,update --in-flight 1,16,64 --rounds 3"
          + " --millis 1500 --keys 10000 --value-bytes 100";

  private final BenchRing ring;
  private final BenchOptions options;
  private final String durability;

  /** Median rates of {@code memory}, by operation and number in flight. */
  private final Map<String, Double> references;

  private final byte[] value;
  private final int keys;
  private int lastKey;

  private StoreBenchmark(
      BenchRing ring, BenchOptions options, String durability, Map<String, Double> references) {
    this.ring = ring;
    this.options = options;
    this.durability = durability;
    this.references = references;
    this.value = new byte[options.number("value-bytes")];
    this.keys = options.number("keys");
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    Map<String, Double> references = new HashMap<>();
    for (String durability : options.texts("durability")) {
      BenchRing.measure(
          NodeRole.PLAIN,
          durability,
          ring -> new StoreBenchmark(ring, options, durability, references).measure());
    }
  }

  private boolean measure() throws InterruptedException {
    Duration round = options.millis("millis");
    ring.drive(WARM_UP_IN_FLIGHT, round, this::put);
    for (String what : options.texts("what")) {
      ring.drive(WARM_UP_IN_FLIGHT, round, operation(what));
    }
    for (int inFlight : options.numbers("in-flight")) {
      Map<String, List<Load.Measured>> measured = new LinkedHashMap<>();
      for (int i = 0; i < options.number("rounds"); i++) {
        for (String what : options.texts("what")) {
          Load.Measured one = ring.drive(inFlight, round, operation(what));
          measured.computeIfAbsent(what, each -> new ArrayList<>()).add(one);
        }
      }
      measured.forEach((what, rounds) -> print(what, inFlight, rounds));
      printIncrementShare(
          inFlight,
          measured.getOrDefault("increment", List.of()),
          measured.getOrDefault("put", List.of()));
    }
    return true;
  }

  private Supplier<CompletionStage<?>> operation(String what) {
    return switch (what) {
      case "get" -> () -> ring.node().store().get(nextKey());
      case "put" -> this::put;
      case "update" -> this::update;
      case "increment" -> () -> ring.node().store().increment("counter", 1);
      default ->
          throw new IllegalArgumentException(
              "--what must be get, put, update or increment, not " + what);
    };
  }

  private CompletionStage<?> put() {
    return ring.node().store().put(nextKey(), value);
  }

  /** Reads a record and replaces it if its version is unchanged. */
  private CompletionStage<?> update() {
    String key = nextKey();
    return ring.node()
        .store()
        .get(key)
        .thenCompose(read -> ring.node().store().putIfVersion(key, value, read.version()));
  }

  private String nextKey() {
    lastKey = (lastKey + 1) % keys;
    return "key-" + lastKey;
  }

  private void print(String what, int inFlight, List<Load.Measured> rounds) {
    Load.Measured median = Rounds.sortForMedian(rounds, Load.Measured::rate);
    for (Load.Measured round : rounds) {
      System.out.printf(
          Locale.ROOT, "%-6s %-6s %2d in flight: %s%n", durability, what, inFlight, round);
    }
    String row = what + " " + inFlight;
    if (durability.equals("memory")) {
      references.put(row, median.rate());
    }
    new ResultLine()
        .add("durability=%s what=%s in-flight=%d", durability, what, inFlight)
        .add(median)
        .add("ratio=%.2f", median.rate() / references.getOrDefault(row, Double.NaN))
        .printWithLoad();
  }

  private void printIncrementShare(
      int inFlight, List<Load.Measured> increments, List<Load.Measured> puts) {
    if (!increments.isEmpty() && !puts.isEmpty()) {
      double share =
          Rounds.sortForMedian(increments, Load.Measured::rate).rate()
              / Rounds.sortForMedian(puts, Load.Measured::rate).rate();
      new ResultLine()
          .add("durability=%s what=increment/put in-flight=%d", durability, inFlight)
          .add("ratio=%.2f target=0.50", share)
          .printWithLoad();
    }
  }
}
