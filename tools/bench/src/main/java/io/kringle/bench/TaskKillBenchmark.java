package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.QueueStatus;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.Percentiles;
import io.kringle.bench.measure.ResultLine;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Measures a queue while nodes are killed, alternating between the queue's leader and a follower.
 * All nodes run tasks, one enqueues at a steady rate, and delayed tasks fall due throughout the
 * run. Exits with code 1 if a target is missed.
 */
public final class TaskKillBenchmark {
  /** Of three nodes, the second one leads the queue with this name. */
  static final String QUEUE = "rolls";

  /** Sustains the rate, and limits the tasks that are stuck on a dead node. */
  private static final int CONCURRENCY = 64;

  private static final Duration WARM_UP = Duration.ofSeconds(15);

  /** A queue keeps up if none of its tasks has been due for longer. */
  private static final Duration MAX_LAG = Duration.ofMillis(50);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The delay before a killed node restarts. By then its tasks run elsewhere. */
  private static final Duration DOWNTIME = Duration.ofSeconds(6);

  /** The stretch before a kill that counts as quiet. */
  private static final long QUIET = Duration.ofSeconds(3).toNanos();

  /** A kill may delay the timers that fall due within this time after it. */
  private static final long DISTURBED = Duration.ofSeconds(1).toNanos();

  private static final long PAUSE_TARGET = 1_000;
  private static final long REPEATED_TARGET = 5_000;
  private static final long QUIET_TARGET = 20;
  private static final long LATE_TARGET = 1_500;

  private static final String DEFAULTS =
      "--nodes 3 --durability os --rate 8000 --timers 100000 --rounds 20 --round-seconds 16";

  private final BenchRing ring;
  private final BenchOptions options;
  private final TaskSource source;
  private final TaskAudit audit;
  private final KringleQueue<byte[]> queue;
  private final List<Long> pauses = new ArrayList<>();

  private TaskKillBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
    this.queue = ring.node().tasks().queue(QUEUE, byte[].class);
    this.source = new TaskSource(queue, options.number("timers"));
    this.audit =
        new TaskAudit(
            source, queue, ring.directory(), options.number("nodes"), options.number("rounds"));
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    int nodes = options.number("nodes");
    BenchRing.measure(
        NodeRole.AUDITED_WORKER,
        options.text("durability"),
        nodes,
        nodes,
        ring -> new TaskKillBenchmark(ring, options).measure());
  }

  static void work(Kringle node, AttemptFile attempts) {
    node.tasks()
        .queue(QUEUE, byte[].class)
        .work(
            (task, run) -> attempts.ended(attempts.begun(TaskSource.number(task), run.attempt())),
            CONCURRENCY);
  }

  private boolean measure() throws InterruptedException, IOException {
    work(ring.node(), AttemptFile.create(ring.directory(), 0));
    String leader = leader().orElseThrow();
    List<Integer> victims =
        ring.others().stream()
            .sorted(Comparator.comparing(other -> !other.id().equals(leader)))
            .map(BenchRing.Other::slot)
            .toList();
    int rounds = options.number("rounds");
    Duration round = options.seconds("round-seconds");
    source.addTimers(WARM_UP, round.multipliedBy(rounds));
    source.start(options.number("rate"));
    long begin = System.nanoTime() + WARM_UP.toNanos();
    for (int i = 0; i < rounds; i++) {
      await(status -> status.oldest().compareTo(MAX_LAG) < 0);
      long earliest = System.nanoTime() + QUIET;
      pauseUntil(Math.max(earliest, begin + i * round.toNanos()));
      kill(i % 2 == 0 ? victims.get(0) : victims.get(victims.size() - 1), leader);
    }
    source.stop();
    await(status -> status.waiting() + status.running() == 0);
    boolean tasksHold = printTasks();
    return printTimers() && tasksHold;
  }

  private Optional<String> leader() {
    return QueuePause.leader(ring, QUEUE);
  }

  private static void pauseUntil(long nanos) throws InterruptedException {
    Pause.of(Duration.ofNanos(Math.max(0, nanos - System.nanoTime())));
  }

  /** Kills a node, restarts it, and waits until the original leader leads again. */
  private void kill(int slot, String leader) throws IOException, InterruptedException {
    BenchRing.Other victim = ring.other(other -> other.slot() == slot);
    long at = System.nanoTime();
    ring.kill(victim);
    audit.killed(slot, at);
    pauseUntil(at + DOWNTIME.toNanos());
    long pause = TimeUnit.NANOSECONDS.toMillis(audit.longestPause());
    pauses.add(pause);
    System.out.printf(
        Locale.ROOT,
        "round %d: killed %s of the queue; longest pause in task processing %d ms, system load"
            + " %.1f%n",
        pauses.size(),
        victim.id().equals(leader) ? "the leader" : "a follower",
        pause,
        Machine.load());
    ring.add(slot);
    ring.await(sample -> leader().equals(Optional.of(leader)), BenchRing.SETTLE);
  }

  /** Waits for a queue status. Times out if the queue is overloaded or loses tasks. */
  private void await(Predicate<QueueStatus> test) throws InterruptedException {
    long begin = System.nanoTime();
    QueueStatus status = Stages.await(queue.status());
    while (!test.test(status)) {
      if (System.nanoTime() - begin > BenchRing.SETTLE.toNanos()) {
        throw new IllegalStateException(
            "after "
                + BenchRing.SETTLE
                + " the queue has not caught up; lower --rate or look for lost tasks: "
                + status);
      }
      Pause.of(POLL_INTERVAL);
      status = Stages.await(queue.status());
    }
  }

  private boolean printTasks() throws IOException {
    TaskAudit.Outcomes outcomes = audit.outcomes(source.timers(), source.issued());
    long[] repeated = audit.repeated();
    long pause = Collections.max(pauses);
    boolean holds =
        outcomes.lost() == 0
            && outcomes.twice() == 0
            && pause <= PAUSE_TARGET
            && p99(repeated) <= REPEATED_TARGET;
    return new ResultLine()
        .add("what=task-kills nodes=%d", options.number("nodes"))
        .add("durability=%s rate=%d", options.text("durability"), options.number("rate"))
        .add("rounds=%d acknowledged=%d", pauses.size(), outcomes.acknowledged())
        .add("refused=%d lost=%d twice=%d", source.refused(), outcomes.lost(), outcomes.twice())
        .add("pause-ms=%d pause-mark-ms=%d repeated=%d", pause, PAUSE_TARGET, repeated.length)
        .add("repeated-p50-ms=%.0f", Percentiles.millis(repeated, 50))
        .add("repeated-p99-ms=%.0f repeated-mark-ms=%d", p99(repeated), REPEATED_TARGET)
        .printVerdict(holds);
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
            && quiet <= QUIET_TARGET
            && killed <= LATE_TARGET;
    return new ResultLine()
        .add("what=timer-kills timers=%d early=%d", outcomes.acknowledged(), early)
        .add("lost=%d twice=%d", outcomes.lost(), outcomes.twice())
        .add("late-p50-ms=%.1f", Percentiles.millis(late, 50))
        .add("late-p99-ms=%.1f late-mark-ms=%d", quiet, QUIET_TARGET)
        .add("killed-late-p99-ms=%.0f killed-late-mark-ms=%d", killed, LATE_TARGET)
        .printVerdict(holds);
  }

  /** Returns whether a time is in a window relative to any kill; negative is before the kill. */
  private boolean isWithin(long time, long from, long to) {
    return audit.kills().anyMatch(kill -> time - kill >= from && time - kill < to);
  }

  private static double p99(long[] sorted) {
    return Percentiles.millis(sorted, 99);
  }
}
