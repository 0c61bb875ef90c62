package io.kringle.bench;

import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.ResultLine;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Measures how long a key is unavailable when its leader is killed, and checks that no write is
 * lost. Each key is written and read in turn, so that its leader has a lease; a round kills the
 * node that leads most of the keys, and the longest time between two acknowledged writes of a key
 * counts. Exits with code 1 if that is over 300 ms in the median round or over 700 ms in the worst,
 * or if an acknowledged write is missing.
 */
public final class TakeoverBenchmark {
  private static final int KEYS = 48;
  private static final long MEDIAN_TARGET_MILLIS = 300;
  private static final long WORST_TARGET_MILLIS = 700;
  private static final String DEFAULTS =
      "--nodes 3 --durability os --rounds 20 --watch-millis 6000";

  private final BenchRing ring;
  private final BenchOptions options;
  private final List<LostWriteProbe> keys = new ArrayList<>();

  private TakeoverBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    int nodes = options.number("nodes");
    boolean holds;
    try (BenchRing ring =
        new BenchRing(NodeRole.PLAIN, options.text("durability"), nodes, nodes, "open")) {
      holds = new TakeoverBenchmark(ring, options).measure();
    }
    System.exit(holds ? 0 : 1);
  }

  private boolean measure() throws InterruptedException, IOException {
    for (int i = 0; i < KEYS; i++) {
      keys.add(new LostWriteProbe(ring.node().store(), "sample-" + i));
    }
    keys.forEach(LostWriteProbe::write);
    List<Long> pauses = new ArrayList<>();
    for (int round = 1; round <= options.number("rounds"); round++) {
      pauses.add(round(round));
    }
    for (LostWriteProbe key : keys) {
      key.end().orTimeout(BenchRing.SETTLE.toSeconds(), TimeUnit.SECONDS).join();
    }
    return print(pauses);
  }

  private boolean print(List<Long> pauses) {
    Collections.sort(pauses);
    long median = pauses.get(pauses.size() / 2);
    long worst = pauses.getLast();
    long missing = sum(LostWriteProbe::missing);
    boolean holds = median <= MEDIAN_TARGET_MILLIS && worst <= WORST_TARGET_MILLIS && missing == 0;
    return new ResultLine()
        .add("what=takeover nodes=%d", options.number("nodes"))
        .add("durability=%s rounds=%d", options.text("durability"), pauses.size())
        .add("pause-ms=%d worst-ms=%d", median, worst)
        .add("mark-ms=%d worst-mark-ms=%d", MEDIAN_TARGET_MILLIS, WORST_TARGET_MILLIS)
        .add("acknowledged=%d missing=%d", sum(LostWriteProbe::acknowledged), missing)
        .printVerdict(holds);
  }

  private long round(int number) throws InterruptedException, IOException {
    Pause.of(Duration.ofMillis(options.number("watch-millis") / 3));
    long quiet = takeLongest();
    long before = sum(LostWriteProbe::acknowledged);
    long failedBefore = sum(LostWriteProbe::failed);
    long missingBefore = sum(LostWriteProbe::missing);
    BenchRing.Other victim = busiest();
    long leads = leads(victim);
    ring.kill(victim);
    Pause.of(options.millis("watch-millis"));
    long pause = takeLongest();
    System.out.printf(
        Locale.ROOT,
        "round %d: killed the node that led %d of the %d sampled keys; longest pause %d ms after"
            + " the kill (baseline: %d ms), %d writes acknowledged, %d missing, %d operations"
            + " failed, system load %.1f%n",
        number,
        leads,
        KEYS,
        pause,
        quiet,
        sum(LostWriteProbe::acknowledged) - before,
        sum(LostWriteProbe::missing) - missingBefore,
        sum(LostWriteProbe::failed) - failedBefore,
        Machine.load());
    ring.restart(victim);
    takeLongest();
    return pause;
  }

  private long takeLongest() {
    long longest = keys.stream().mapToLong(LostWriteProbe::takeLongest).max().orElseThrow();
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }

  private long sum(ToLongFunction<LostWriteProbe> count) {
    return keys.stream().mapToLong(count).sum();
  }

  private BenchRing.Other busiest() {
    return ring.others().stream().max(Comparator.comparingLong(this::leads)).orElseThrow();
  }

  private long leads(BenchRing.Other other) {
    return ring.sample().stream().limit(KEYS).filter(other::leads).count();
  }
}
