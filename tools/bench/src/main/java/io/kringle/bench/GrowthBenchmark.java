package io.kringle.bench;

import io.kringle.Durability;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/**
 * Measures how the store slows down as it grows: three nodes in three processes are filled further
 * and further, and at each size random keys are written, 64 at a time, the heap in use is measured
 * after a collection, and a node is killed and started again. Ends with exit code 1 if writes at
 * any size have less than 0.8 of the rate that they have at the first one, or if a node takes
 * longer than 10 seconds from its start until it is a member of the ring again.
 */
public final class GrowthBenchmark {
  private static final int NODES = 3;
  private static final int IN_FLIGHT = 64;
  private static final double KEPT_RATE = 0.8;
  private static final double RESTART_SECONDS = 10;
  private static final Duration SETTLE = Duration.ofMinutes(2);
  private static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put("records", "100000,300000,1000000");
    DEFAULTS.put("durability", "os");
    DEFAULTS.put("rounds", "5");
    DEFAULTS.put("millis", "3000");
  }

  private final BenchRing ring;
  private final BenchOptions arguments;
  private final SplittableRandom random = new SplittableRandom(1);
  private int records;

  private GrowthBenchmark(BenchRing ring, BenchOptions arguments) {
    this.ring = ring;
    this.arguments = arguments;
  }

  /** Runs it. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions arguments = BenchOptions.of(given, DEFAULTS);
    System.out.println(Machine.describe());
    Durability level = Durability.valueOf(arguments.text("durability").toUpperCase(Locale.ROOT));
    boolean holds;
    try (BenchRing ring = BenchRing.start(level, NODES, NODES)) {
      holds = new GrowthBenchmark(ring, arguments).measure();
    }
    System.exit(holds ? 0 : 1);
  }

  private boolean measure() throws InterruptedException, IOException {
    ring.await(sample -> true, SETTLE);
    boolean holds = true;
    double first = Double.NaN;
    for (int size : arguments.numbers("records")) {
      Filling.put(ring.node().store(), records, size, new byte[Load.PAYLOAD]);
      records = size;
      Load.Measured writes = writes();
      long heap = heapInUse();
      double restart = restart();
      first = Double.isNaN(first) ? writes.rate() : first;
      double ratio = writes.rate() / first;
      holds &= ratio >= KEPT_RATE && restart <= RESTART_SECONDS;
      System.out.printf(
          Locale.ROOT,
          "result what=growth records=%d in-flight=%d rate=%.0f median-us=%.1f p99-us=%.1f"
              + " p999-us=%.1f cpu-us=%.1f ratio=%.2f heap-mib=%d"
              + " restart-seconds=%.1f holds=%b load=%.1f%n",
          records,
          IN_FLIGHT,
          writes.rate(),
          writes.medianMicros(),
          writes.p99Micros(),
          writes.p999Micros(),
          writes.processorMicros(),
          ratio,
          heap,
          restart,
          holds,
          Machine.load());
    }
    return holds;
  }

  /** The round with the median rate. */
  private Load.Measured writes() throws InterruptedException {
    Duration length = Duration.ofMillis(arguments.number("millis"));
    List<Load.Measured> rounds = new ArrayList<>();
    for (int i = 0; i < arguments.number("rounds"); i++) {
      rounds.add(new Load(IN_FLIGHT, length).drive(ring.node(), this::write));
      System.out.printf(Locale.ROOT, "%,9d records: %s%n", records, rounds.get(i));
    }
    rounds.sort(Comparator.comparingDouble(Load.Measured::rate));
    return rounds.get(rounds.size() / 2);
  }

  private CompletionStage<?> write(Load load) {
    return ring.node().store().put(Filling.key(random.nextInt(records)), load.payload());
  }

  /** Of this process, which has a third of the ring and the load; in MiB. */
  private static long heapInUse() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
  }

  /** Seconds from the start of a process until its node is a member again. */
  private double restart() throws InterruptedException, IOException {
    BenchRing.Other other = ring.others().get(0);
    ring.kill(other);
    long begin = System.nanoTime();
    ring.add(other.place());
    double seconds = (System.nanoTime() - begin) / 1e9;
    ring.await(sample -> true, SETTLE);
    return seconds;
  }
}
