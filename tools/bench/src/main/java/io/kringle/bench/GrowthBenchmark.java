package io.kringle.bench;

import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/**
 * Measures how the store slows down as it grows. At each size, a ring of three processes takes
 * writes of random keys, 64 in flight; then the heap of this process is measured, and a node is
 * killed and restarted. Exits with code 1 if the write rate falls below 0.8 of the rate at the
 * first size, or if a node needs more than 10 seconds to rejoin.
 */
public final class GrowthBenchmark {
  private static final int IN_FLIGHT = 64;
  private static final double KEPT_RATE = 0.8;
  private static final double RESTART_SECONDS = 10;
  private static final String DEFAULTS =
      "--records 100000,300000,1000000 --durability os --rounds 5 --millis 3000";

  private final BenchRing ring;
  private final BenchOptions options;
  private final SplittableRandom random = new SplittableRandom(1);
  private int records;

  private GrowthBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BenchRing.measure(
        NodeRole.PLAIN,
        options.text("durability"),
        ring -> new GrowthBenchmark(ring, options).measure());
  }

  private boolean measure() throws InterruptedException, IOException {
    boolean holds = true;
    double first = Double.NaN;
    for (int size : options.numbers("records")) {
      Preload.put(ring.node().store(), records, size, new byte[Load.PAYLOAD]);
      records = size;
      Load.Measured writes = writes();
      long heap = Machine.usedHeapMib();
      double restart = restart();
      first = Double.isNaN(first) ? writes.rate() : first;
      double ratio = writes.rate() / first;
      holds &= ratio >= KEPT_RATE && restart <= RESTART_SECONDS;
      new ResultLine()
          .add("what=growth records=%d in-flight=%d", records, IN_FLIGHT)
          .add(writes)
          .add("ratio=%.2f heap-mib=%d restart-seconds=%.1f", ratio, heap, restart)
          .printVerdict(holds);
    }
    return holds;
  }

  /** The round with the median rate. */
  private Load.Measured writes() throws InterruptedException {
    Duration length = options.millis("millis");
    List<Load.Measured> rounds = new ArrayList<>();
    for (int i = 0; i < options.number("rounds"); i++) {
      rounds.add(ring.drive(IN_FLIGHT, length, this::write));
      System.out.printf(Locale.ROOT, "%,9d records: %s%n", records, rounds.get(i));
    }
    return Rounds.sortForMedian(rounds, Load.Measured::rate);
  }

  private CompletionStage<?> write() {
    return ring.node().store().put(Preload.key(random.nextInt(records)), Load.payload());
  }

  /** Seconds from the start of a process until its node is a member again. */
  private double restart() throws InterruptedException, IOException {
    BenchRing.Other other = ring.others().get(0);
    ring.kill(other);
    long begin = System.nanoTime();
    ring.add(other.slot());
    double seconds = (System.nanoTime() - begin) / 1e9;
    ring.awaitReplicated();
    return seconds;
  }
}
