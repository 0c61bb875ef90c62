package io.kringle.bench;

import io.kringle.Durability;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.QueueStatus;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Measures a queue while nodes are killed: in turn the one that leads the queue, and the one that
 * leads fewest, while all of them work and one adds tasks steadily. Others with a time are spread
 * over all of it. Ends with exit code 1 if a mark is missed, see the lines it prints.
 */
public final class TaskKillBenchmark {
  /** Of three nodes, the second one leads the queue with this name. */
  static final String QUEUE = "rolls";

  /** Enough for the rate; a dead node is handed so many at the most, and they wait for it. */
  private static final int CONCURRENCY = 64;

  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final Duration SETTLE = Duration.ofMinutes(2);

  /** A queue keeps up if none of its tasks has been due for longer. */
  private static final Duration LITTLE = Duration.ofMillis(50);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** A node that was killed is started again after this time: by then its tasks run elsewhere. */
  private static final Duration GONE = Duration.ofSeconds(6);

  /** The stretch before a kill that counts as quiet. */
  private static final long QUIET = Duration.ofSeconds(3).toNanos();

  /** Timers that are due in so long after a kill are those that the kill may make late. */
  private static final long DISTURBED = Duration.ofSeconds(1).toNanos();

  private static final long PAUSE_MARK = 1_000;
  private static final long REPEATED_MARK = 5_000;
  private static final long QUIET_MARK = 20;
  private static final long LATE_MARK = 1_500;

  private static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put("nodes", "3");
    DEFAULTS.put("durability", "os");
    DEFAULTS.put("rate", "8000");
    DEFAULTS.put("timers", "100000");
    DEFAULTS.put("rounds", "20");
    DEFAULTS.put("round-seconds", "16");
  }

  private final BenchRing ring;
  private final BenchOptions arguments;
  private final TaskSource source;
  private final TaskAudit audit;
  private final KringleQueue<byte[]> queue;
  private final List<Long> pauses = new ArrayList<>();

  private TaskKillBenchmark(BenchRing ring, BenchOptions arguments) {
    this.ring = ring;
    this.arguments = arguments;
    this.queue = ring.node().tasks().queue(QUEUE, byte[].class);
    this.source = new TaskSource(queue, arguments.number("timers"));
    this.audit =
        new TaskAudit(
            source, queue, ring.directory(), arguments.number("nodes"), arguments.number("rounds"));
  }

  /** Runs it. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions arguments = BenchOptions.of(given, DEFAULTS);
    System.out.println(Machine.describe());
    Durability level = Durability.valueOf(arguments.text("durability").toUpperCase(Locale.ROOT));
    int nodes = arguments.number("nodes");
    boolean holds;
    try (BenchRing ring = BenchRing.start(Worker.class, level, nodes, nodes)) {
      holds = new TaskKillBenchmark(ring, arguments).measure();
    }
    System.exit(holds ? 0 : 1);
  }

  /** What runs in the other processes: a node that works. */
  static final class Worker {
    private Worker() {}

    /** As {@link BenchRing.Node#main}. */
    public static void main(String[] given) throws IOException {
      AttemptFile attempts = AttemptFile.create(Path.of(given[1]), Integer.parseInt(given[2]));
      BenchRing.Node.serve(given, node -> work(node, attempts));
    }
  }

  static void work(Kringle node, AttemptFile attempts) {
    node.tasks()
        .queue(QUEUE, byte[].class)
        .work(
            (task, run) -> attempts.ended(attempts.begun(TaskSource.number(task), run.attempt())),
            CONCURRENCY);
  }

  private boolean measure() throws InterruptedException, IOException {
    ring.await(sample -> true, SETTLE);
    work(ring.node(), AttemptFile.create(ring.directory(), 0));
    String leader = leader().orElseThrow();
    List<Integer> victims =
        ring.others().stream()
            .sorted(Comparator.comparing(other -> !other.id().equals(leader)))
            .map(BenchRing.Other::place)
            .toList();
    int rounds = arguments.number("rounds");
    Duration round = Duration.ofSeconds(arguments.number("round-seconds"));
    source.addTimers(WARM_UP, round.multipliedBy(rounds));
    source.start(arguments.number("rate"));
    long begin = System.nanoTime() + WARM_UP.toNanos();
    for (int i = 0; i < rounds; i++) {
      await(status -> status.oldest().compareTo(LITTLE) < 0);
      long earliest = System.nanoTime() + QUIET;
      pauseUntil(Math.max(earliest, begin + i * round.toNanos()));
      kill(i % 2 == 0 ? victims.get(0) : victims.get(victims.size() - 1), leader);
    }
    source.end();
    await(status -> status.waiting() + status.running() == 0);
    boolean tasksHold = printTasks();
    return printTimers() && tasksHold;
  }

  private Optional<String> leader() {
    return QueuePause.leader(ring.node(), QUEUE);
  }

  private static void pauseUntil(long nanos) throws InterruptedException {
    Pause.of(Duration.ofNanos(Math.max(0, nanos - System.nanoTime())));
  }

  /** One round: a node is killed, and started again later, until all is as before. */
  private void kill(int place, String leader) throws IOException, InterruptedException {
    BenchRing.Other victim =
        ring.others().stream().filter(other -> other.place() == place).findFirst().orElseThrow();
    long at = System.nanoTime();
    ring.kill(victim);
    audit.killed(place, at);
    pauseUntil(at + GONE.toNanos());
    long pause = TimeUnit.NANOSECONDS.toMillis(audit.longestPause());
    pauses.add(pause);
    System.out.printf(
        Locale.ROOT,
        "round %d: %s killed: longest pause %d ms, load %.1f%n",
        pauses.size(),
        victim.id().equals(leader) ? "the leader" : "a follower",
        pause,
        Machine.load());
    ring.add(place);
    ring.await(sample -> leader().equals(Optional.of(leader)), SETTLE);
  }

  /**
   * Waits until the queue is like that.
   *
   * @throws IllegalStateException if that takes too long: it is offered too many tasks, or loses
   *     some
   */
  private void await(Predicate<QueueStatus> test) throws InterruptedException {
    long begin = System.nanoTime();
    QueueStatus status = queue.status().toCompletableFuture().join();
    while (!test.test(status)) {
      if (System.nanoTime() - begin > SETTLE.toNanos()) {
        throw new IllegalStateException("after " + SETTLE + " there is still " + status);
      }
      Pause.of(POLL_INTERVAL);
      status = queue.status().toCompletableFuture().join();
    }
  }

  private boolean printTasks() throws IOException {
    TaskAudit.Outcomes outcomes = audit.outcomes(source.timers(), source.issued());
    long[] repeated = audit.repeated();
    long pause = Collections.max(pauses);
    boolean holds =
        outcomes.lost() == 0
            && outcomes.twice() == 0
            && pause <= PAUSE_MARK
            && p99(repeated) <= REPEATED_MARK;
    System.out.printf(
        Locale.ROOT,
        "result what=task-kills nodes=%d durability=%s rate=%d rounds=%d acknowledged=%d refused=%d"
            + " lost=%d twice=%d pause-ms=%d pause-mark-ms=%d repeated=%d repeated-p50-ms=%.0f"
            + " repeated-p99-ms=%.0f repeated-mark-ms=%d holds=%b load=%.1f%n",
        arguments.number("nodes"),
        arguments.text("durability"),
        arguments.number("rate"),
        pauses.size(),
        outcomes.acknowledged(),
        source.refused(),
        outcomes.lost(),
        outcomes.twice(),
        pause,
        PAUSE_MARK,
        repeated.length,
        Percentiles.millis(repeated, 50),
        p99(repeated),
        REPEATED_MARK,
        holds,
        Machine.load());
    return holds;
  }

  private boolean printTimers() throws IOException {
    TaskAudit.Outcomes outcomes = audit.outcomes(0, source.timers());
    long[] begun = audit.timersBegun();
    long early =
        IntStream.range(0, begun.length)
            .filter(timer -> begun[timer] != 0 && begun[timer] < source.dueFrom(timer))
            .count();
    long[] late = audit.lateness(begun, due -> isWithin(due, -QUIET, 0));
    double quiet = p99(late);
    double killed = p99(audit.lateness(begun, due -> isWithin(due, 0, DISTURBED)));
    boolean holds =
        early + outcomes.lost() + outcomes.twice() == 0
            && quiet <= QUIET_MARK
            && killed <= LATE_MARK;
    System.out.printf(
        Locale.ROOT,
        "result what=timer-kills timers=%d early=%d lost=%d twice=%d late-p50-ms=%.1f"
            + " late-p99-ms=%.1f late-mark-ms=%d killed-late-p99-ms=%.0f killed-late-mark-ms=%d"
            + " holds=%b load=%.1f%n",
        outcomes.acknowledged(),
        early,
        outcomes.lost(),
        outcomes.twice(),
        Percentiles.millis(late, 50),
        quiet,
        QUIET_MARK,
        killed,
        LATE_MARK,
        holds,
        Machine.load());
    return holds;
  }

  /** Whether a time is so long after a kill; less than 0: before it. */
  private boolean isWithin(long time, long from, long to) {
    return audit.kills().anyMatch(kill -> time - kill >= from && time - kill < to);
  }

  private static double p99(long[] sorted) {
    return Percentiles.millis(sorted, 99);
  }
}
