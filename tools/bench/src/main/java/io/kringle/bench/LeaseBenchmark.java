package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.Lease;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures leases on three processes: the latency of an acquire and of a hand-over, the CPU time of
 * held leases, and the effects of killing a node. Every measurement uses enough names to involve
 * all three leaders. Exits with code 1 if a target is missed.
 */
public final class LeaseBenchmark {
  private static final String DEFAULTS = "--durability os --seconds 5 --held 10000";
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final int NAMES = 256;
  private static final double ACQUIRE_TARGET_PUTS = 2;
  private static final double HAND_OVER_TARGET_PUTS = 3;
  private static final double CPU_TARGET_PERCENT = 2;
  private static final Duration TAKEOVER_TARGET = TTL.plusSeconds(1);

  private final BenchRing ring;
  private final KringleLeases leases;
  private final Duration phase;
  private final int held;

  private LeaseBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    leases = ring.node().leases();
    phase = options.seconds("seconds");
    held = options.number("held");
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds;
    try (BenchRing ring = BenchRing.ofThree(NodeRole.LEASE_HOLDER, options.text("durability"))) {
      LeaseBenchmark benchmark = new LeaseBenchmark(ring, options);
      holds =
          !List.of(benchmark.latency(), benchmark.processorTime(), benchmark.kill())
              .contains(false);
    }
    System.exit(holds ? 0 : 1);
  }

  /**
   * Returns the commands of a child: {@code hold PREFIX COUNT}, {@code count} of its valid leases,
   * and {@code release}, which responds with the {@link System#nanoTime} before the release.
   */
  static UnaryOperator<String> holder(Kringle node) {
    List<Lease> own = new ArrayList<>();
    return line -> {
      String[] words = line.split(" ", -1);
      if (words[0].equals("release")) {
        long now = System.nanoTime();
        own.forEach(lease -> lease.release().await());
        own.clear();
        return Long.toString(now);
      } else if (words[0].equals("hold")) {
        own.addAll(hold(node.leases(), words[1], Integer.parseInt(words[2])));
      }
      return Long.toString(countValid(own));
    };
  }

  private static List<Lease> hold(KringleLeases leases, String prefix, int count) {
    List<Lease> all = new ArrayList<>();
    for (int from = 0; from < count; from += NAMES) {
      IntStream.range(from, Math.min(count, from + NAMES))
          .mapToObj(i -> leases.acquire(prefix + i, TTL, WAIT))
          .toList()
          .forEach(lease -> all.add(lease.await()));
    }
    return all;
  }

  private static long countValid(List<Lease> all) {
    return all.stream().filter(Lease::isValid).count();
  }

  /** Alternates the three operations, so that they share the state of the machine and the JIT. */
  private boolean latency() throws IOException {
    sample(phase.multipliedBy(3));
    List<Sample> samples = sample(phase);
    double put = Rounds.median(samples, Sample::put);
    double acquire = Rounds.median(samples, Sample::acquire);
    double handOver = Rounds.median(samples, Sample::handOver);
    boolean isAcquireFast = printLatency("acquire", acquire, put, ACQUIRE_TARGET_PUTS);
    return printLatency("hand-over", handOver, put, HAND_OVER_TARGET_PUTS) && isAcquireFast;
  }

  /** Times in nanoseconds. */
  private record Sample(long put, long acquire, long handOver) {}

  private List<Sample> sample(Duration length) throws IOException {
    List<Sample> samples = new ArrayList<>();
    for (long end = System.nanoTime() + length.toNanos(); end - System.nanoTime() > 0; ) {
      String name = "name-" + samples.size() % NAMES;
      long begin = System.nanoTime();
      ring.node().store().put(name, "value").await();
      long written = System.nanoTime();
      Lease lease = leases.acquire(name, TTL, WAIT).await();
      long acquired = System.nanoTime();
      lease.release().await();
      samples.add(new Sample(written - begin, acquired - written, handOver(name)));
    }
    return samples;
  }

  /** Returns the time from the release in another process to the grant in this one. */
  private long handOver(String prefix) throws IOException {
    OtherProcess holder = ring.others().get(0).process();
    holder.ask("hold " + prefix + " 1");
    KringleFuture<Lease> waiter = leases.acquire(prefix + 0, TTL, WAIT);
    awaitWaiter(prefix + 0);
    KringleFuture<Long> granted = waiter.onLoop().thenApply(lease -> System.nanoTime());
    long released = Long.parseLong(holder.ask("release"));
    long nanos = granted.await() - released;
    waiter.await().release().await();
    return nanos;
  }

  private void awaitWaiter(String name) {
    long end = System.nanoTime() + WAIT.toNanos();
    while (leases.status(name).await().orElseThrow().waiters() == 0) {
      if (end - System.nanoTime() < 0) {
        throw new IllegalStateException("the lease " + name + " has no waiter after " + WAIT);
      }
    }
  }

  private static boolean printLatency(String what, double nanos, double put, double target) {
    return new ResultLine()
        .add("what=%s median-us=%.1f put-us=%.1f", what, nanos / 1e3, put / 1e3)
        .add("puts=%.2f mark-puts=%.0f", nanos / put, target)
        .printVerdict(nanos / put <= target);
  }

  /** One node holds all leases, which is the worst case for that node. */
  private boolean processorTime() throws InterruptedException {
    List<Lease> all = hold(leases, "held-", held);
    Pause.of(phase.multipliedBy(2));
    double[] percents = percentsOfACore(phase.multipliedBy(2));
    long valid = countValid(all);
    for (int from = 0; from < held; from += NAMES) {
      all.subList(from, Math.min(held, from + NAMES)).stream()
          .filter(Lease::isValid)
          .map(Lease::release)
          .toList()
          .forEach(KringleFuture::await);
    }
    double worst = Arrays.stream(percents).max().orElseThrow();
    return new ResultLine()
        .add("what=held leases=%d lost=%d ttl-s=%d", held, held - valid, TTL.toSeconds())
        .add("holder-percent=%.2f others-percent=%.2f,%.2f", percents[0], percents[1], percents[2])
        .add("mark-percent=%.0f", CPU_TARGET_PERCENT)
        .printVerdict(worst < CPU_TARGET_PERCENT && valid == held);
  }

  /** Returns the CPU usage of each whole process, beginning with this one. */
  private static double[] percentsOfACore(Duration length) throws InterruptedException {
    ProcessHandle self = ProcessHandle.current();
    List<ProcessHandle> processes = Stream.concat(Stream.of(self), self.children()).toList();
    long[] before = processorNanos(processes);
    Pause.of(length);
    long[] after = processorNanos(processes);
    return IntStream.range(0, before.length)
        .mapToDouble(i -> 100.0 * (after[i] - before[i]) / length.toNanos())
        .toArray();
  }

  private static long[] processorNanos(List<ProcessHandle> processes) {
    return processes.stream()
        .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toNanos())
        .toArray();
  }

  /**
   * Kills a node that holds leases and leads a third of all. Its leases are fresh, so that nearly
   * their whole time to live remains.
   */
  private boolean kill() throws IOException, InterruptedException {
    BenchRing.Other victim = ring.others().get(0);
    OtherProcess survivor = ring.others().get(1).process();
    List<Lease> healthy = hold(leases, "here-", NAMES);
    survivor.ask("hold there- " + NAMES);
    victim.process().ask("hold doomed- " + NAMES);
    List<KringleFuture<Long>> grants =
        IntStream.range(0, NAMES)
            .mapToObj(i ->
                leases
                    .acquire("doomed-" + i, TTL, WAIT)
                    .onLoop()
                    .thenApply(lease -> System.nanoTime()))
            .toList();
    awaitWaiter("doomed-" + (NAMES - 1));
    long killed = System.nanoTime();
    ring.kill(victim);
    long[] waits = grants.stream().mapToLong(grant -> grant.await() - killed).sorted().toArray();
    Pause.of(TTL.dividedBy(2));
    long lost = 2L * NAMES - countValid(healthy) - Long.parseLong(survivor.ask("count"));
    boolean isPrompt =
        new ResultLine()
            .add("what=holder-killed waiters=%d ttl-s=%d", NAMES, TTL.toSeconds())
            .add("median-ms=%.0f", waits[NAMES / 2] / 1e6)
            .add("worst-ms=%.0f", waits[NAMES - 1] / 1e6)
            .add("mark-ms=%d", TAKEOVER_TARGET.toMillis())
            .printVerdict(waits[NAMES - 1] <= TAKEOVER_TARGET.toNanos());
    return new ResultLine()
            .add("what=leader-killed leases=%d ttl-s=%d", 2 * NAMES, TTL.toSeconds())
            .add("lost=%d mark-lost=0", lost)
            .printVerdict(lost == 0)
        && isPrompt;
  }
}
