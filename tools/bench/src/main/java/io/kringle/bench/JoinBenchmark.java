package io.kringle.bench;

import static io.kringle.bench.measure.Rounds.median;

import io.kringle.NodeInfo;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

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
  private final byte[] value;
  private final SplittableRandom random = new SplittableRandom(1);

  private JoinBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
    this.total = options.number("records") / NODES * (NODES + 1);
    this.value = new byte[options.number("value-bytes")];
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds;
    try (BenchRing ring =
        new BenchRing(NodeRole.PLAIN, options.text("durability"), NODES, NODES + 1, "open")) {
      holds = new JoinBenchmark(ring, options).measure();
    }
    System.exit(holds ? 0 : 1);
  }

  private boolean measure() throws InterruptedException, IOException {
    Load.preload(total, number -> ring.node().store().put("key-" + number, value));
    List<Round> rounds = new ArrayList<>();
    while (rounds.size() < options.number("rounds")) {
      rounds.add(round());
    }
    return print(rounds);
  }

  private Round round() throws InterruptedException, IOException {
    int rate = options.number("rate");
    Load.openLoop(rate, this::operate, options.seconds("quiet-seconds"));
    Measured quiet = Load.openLoop(rate, this::operate, options.seconds("quiet-seconds"));
    Measured starting = Load.openLoop(rate, this::operate, () -> ring.add(NODES));
    BenchRing.Other joiner = ring.others().get(NODES - 1);
    Measured catchUp =
        Load.openLoop(
            rate,
            this::operate,
            () -> ring.await(sample -> hasCaughtUp(sample, joiner), CATCH_UP_TIMEOUT));
    System.out.printf("quiet:    %s%nstarting: %s%ncatch-up: %s%n", quiet, starting, catchUp);

    ring.remove(joiner);
    ring.awaitReplicated();
    return new Round(quiet, catchUp);
  }

  /** Reads and writes random keys in turn. */
  private CompletionStage<?> operate(int number) {
    String key = "key-" + random.nextInt(total);
    return number % 2 == 0 ? ring.node().store().get(key) : ring.node().store().put(key, value);
  }

  private record Round(Measured quiet, Measured catchUp) {
    double ratio() {
      return catchUp.micros(99) / quiet.micros(99);
    }

    double seconds() {
      return catchUp.nanos() / 1e9;
    }
  }

  /** Whether the joiner leads its own arc, and is a member of about three in four. */
  private static boolean hasCaughtUp(List<NodeInfo.Replica> sample, BenchRing.Other joiner) {
    long member =
        sample.stream()
            .filter(each -> each.members().stream().anyMatch(m -> m.id().equals(joiner.id())))
            .count();
    return sample.stream().anyMatch(joiner::leads) && member >= SHARE * sample.size();
  }

  private boolean print(List<Round> rounds) {
    double ratio = median(rounds, Round::ratio);
    long failed = rounds.stream().mapToLong(round -> round.catchUp().failures()).sum();
    return new ResultLine()
        .add("what=join records=%d", options.number("records"))
        .add("value-bytes=%d rate=%d", options.number("value-bytes"), options.number("rate"))
        .add("rounds=%d seconds=%.1f", rounds.size(), median(rounds, Round::seconds))
        .add("quiet-p50-ms=%.2f", median(rounds, round -> round.quiet().micros(50) / 1e3))
        .add("quiet-p99-ms=%.2f", median(rounds, round -> round.quiet().micros(99) / 1e3))
        .add("p50-ms=%.2f", median(rounds, round -> round.catchUp().micros(50) / 1e3))
        .add("p99-ms=%.2f", median(rounds, round -> round.catchUp().micros(99) / 1e3))
        .add("failed=%d ratio=%.2f", failed, ratio)
        .add("worst-ratio=%.2f", rounds.stream().mapToDouble(Round::ratio).max().orElseThrow())
        .add("mark=%.0f", TARGET)
        .printVerdict(ratio <= TARGET);
  }
}
