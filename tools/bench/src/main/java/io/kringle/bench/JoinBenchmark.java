package io.kringle.bench;

import static io.kringle.bench.measure.Percentiles.median;

import io.kringle.NodeInfo;
import io.kringle.bench.measure.ResultLine;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures client latency while a joining node catches up. In each round, three nodes run under
 * steady load; then a fourth joins, receives three quarters of the records, and leaves. The first
 * round has no warm-up for the transfer. Exits with code 1 if, in the median round, the join
 * multiplies the 99th percentile by more than five.
 */
public final class JoinBenchmark {
  private static final int NODES = 3;
  private static final double TARGET = 5;
  private static final double SHARE = 0.6;
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(5);
  private static final String DEFAULTS =
      "--records 100000 --value-bytes 1000 --rate 1000 --rounds 5"
          + " --quiet-seconds 10 --durability os";

  private final BenchRing ring;
  private final BenchOptions options;
  private final int total;

  private JoinBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
    this.total = options.number("records") / NODES * (NODES + 1);
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BenchRing.measure(
        NodeRole.PLAIN,
        options.text("durability"),
        NODES,
        NODES + 1,
        ring -> new JoinBenchmark(ring, options).measure());
  }

  private boolean measure() throws InterruptedException, IOException {
    int valueBytes = options.number("value-bytes");
    Preload.put(ring.node().store(), 0, total, new byte[valueBytes]);
    List<Round> rounds = new ArrayList<>();
    try (SteadyLoad load =
        new SteadyLoad(ring.node().store(), total, valueBytes, options.number("rate"))) {
      while (rounds.size() < options.number("rounds")) {
        rounds.add(round(load));
        System.out.println("round " + rounds.size() + ":  " + rounds.get(rounds.size() - 1));
      }
    }
    return print(rounds);
  }

  private Round round(SteadyLoad load) throws InterruptedException, IOException {
    Pause.of(options.seconds("quiet-seconds"));
    load.take();
    Pause.of(options.seconds("quiet-seconds"));
    SteadyLoad.Window quiet = load.take();
    System.out.println("quiet:    " + quiet);
    BenchRing.Other joiner = ring.add(NODES);
    long begin = System.nanoTime();
    System.out.println("starting: " + load.take());
    ring.await(sample -> hasCaughtUp(sample, joiner), CATCH_UP_TIMEOUT);
    double seconds = (System.nanoTime() - begin) / 1e9;
    SteadyLoad.Window catchUp = load.take();
    System.out.println("catch-up: " + catchUp);
    ring.remove(joiner);
    ring.awaitReplicated();
    return new Round(quiet, catchUp, seconds);
  }

  private record Round(SteadyLoad.Window quiet, SteadyLoad.Window catchUp, double seconds) {
    double ratio() {
      return catchUp.p99Millis() / quiet.p99Millis();
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "p99 %.2f to %.2f ms, %.2f times, in %.1f s",
          quiet.p99Millis(),
          catchUp.p99Millis(),
          ratio(),
          seconds);
    }
  }

  /** Whether the joiner leads its own arc, and is a member of about three in four. */
  private static boolean hasCaughtUp(List<NodeInfo.Replica> sample, BenchRing.Other joiner) {
    long member =
        sample.stream()
            .filter(each -> each.members().stream().anyMatch(m -> m.id().equals(joiner.id())))
            .count();
    boolean leads =
        sample.stream().anyMatch(each -> each.leader().filter(joiner.id()::equals).isPresent());
    return leads && member >= SHARE * sample.size();
  }

  private boolean print(List<Round> rounds) {
    double ratio = median(rounds, Round::ratio);
    int failed = rounds.stream().mapToInt(round -> round.catchUp().failed()).sum();
    return new ResultLine()
        .add("what=join records=%d", options.number("records"))
        .add("value-bytes=%d rate=%d", options.number("value-bytes"), options.number("rate"))
        .add("rounds=%d seconds=%.1f", rounds.size(), median(rounds, Round::seconds))
        .add("quiet-p50-ms=%.2f", median(rounds, round -> round.quiet().medianMillis()))
        .add("quiet-p99-ms=%.2f", median(rounds, round -> round.quiet().p99Millis()))
        .add("p50-ms=%.2f", median(rounds, round -> round.catchUp().medianMillis()))
        .add("p99-ms=%.2f", median(rounds, round -> round.catchUp().p99Millis()))
        .add("failed=%d ratio=%.2f", failed, ratio)
        .add("worst-ratio=%.2f", rounds.stream().mapToDouble(Round::ratio).max().orElseThrow())
        .add("mark=%.0f", TARGET)
        .printVerdict(ratio <= TARGET);
  }
}
