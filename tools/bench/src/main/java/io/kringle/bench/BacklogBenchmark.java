package io.kringle.bench;

import io.kringle.Durability;
import io.kringle.KringleQueue;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Measures a queue with a large backlog: its memory use, and how long it pauses when the node dies
 * that leads most of them. Ends with exit code 1 if a mark is missed.
 */
public final class BacklogBenchmark {
  private static final Duration SETTLE = Duration.ofMinutes(2);
  private static final Duration RUNNING = Duration.ofSeconds(10);
  private static final Duration AFTERWARDS = Duration.ofSeconds(8);
  private static final int IN_WORDS = 100_000;

  /** From the kill on, so the time until another node leads is part of it. */
  private static final long PAUSE_MARK = 1_000;

  private static final long HEAP_MARK = 64;
  private static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put("durability", "os");
    DEFAULTS.put("tasks", "1000000");
    DEFAULTS.put("kills", "1");
  }

  private BacklogBenchmark() {}

  /** Runs it. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions arguments = BenchOptions.of(given, DEFAULTS);
    System.out.println(Machine.describe());
    Durability level = Durability.valueOf(arguments.text("durability").toUpperCase(Locale.ROOT));
    int nodes = BenchRing.COPIES;
    boolean holds;
    try (BenchRing ring = BenchRing.start(TaskKillBenchmark.Worker.class, level, nodes, nodes)) {
      holds = measure(ring, arguments.number("tasks"), arguments.number("kills"));
    }
    System.exit(holds ? 0 : 1);
  }

  private static boolean measure(BenchRing ring, int tasks, int kills)
      throws IOException, InterruptedException {
    ring.await(sample -> true, SETTLE);
    KringleQueue<byte[]> queue = ring.node().tasks().queue(TaskKillBenchmark.QUEUE, byte[].class);
    queue.pause().toCompletableFuture().join();
    TaskSource source = new TaskSource(queue, 0);
    long empty = heap();
    long begin = System.nanoTime();
    while (source.issued() < tasks) {
      source.add(Math.min(IN_WORDS, tasks - source.issued()));
      System.out.printf(
          Locale.ROOT,
          "%d added, %.0f a second%n",
          source.issued(),
          source.issued() * 1e9 / (System.nanoTime() - begin));
    }
    long full = heap();
    TaskKillBenchmark.work(ring.node(), AttemptFile.create(ring.directory(), 0));
    queue.resume().toCompletableFuture().join();
    long longest = 0;
    for (int i = 0; i < kills; i++) {
      Pause.of(RUNNING);
      longest = Math.max(longest, pause(ring));
    }
    long waiting = queue.status().toCompletableFuture().join().waiting();
    boolean holds = longest <= PAUSE_MARK && full - empty <= HEAP_MARK;
    System.out.printf(
        Locale.ROOT,
        "result what=backlog tasks=%d refused=%d waiting=%d heap-mb=%d heap-mark-mb=%d pause-ms=%d"
            + " pause-mark-ms=%d holds=%b load=%.1f%n",
        tasks,
        source.refused(),
        waiting,
        full - empty,
        HEAP_MARK,
        longest,
        PAUSE_MARK,
        holds,
        Machine.load());
    return holds;
  }

  /** What this process keeps in its heap, in MiB. */
  private static long heap() {
    System.gc();
    Runtime java = Runtime.getRuntime();
    return (java.totalMemory() - java.freeMemory()) >> 20;
  }

  /** Kills the node that leads the queue; returns how long the queue stood still, in ms. */
  private static long pause(BenchRing ring) throws IOException, InterruptedException {
    String leader = QueuePause.leader(ring.node(), TaskKillBenchmark.QUEUE).orElseThrow();
    BenchRing.Other victim =
        ring.others().stream().filter(other -> other.id().equals(leader)).findFirst().orElseThrow();
    long at = System.nanoTime();
    ring.kill(victim);
    Pause.of(AFTERWARDS);
    long pause =
        TimeUnit.NANOSECONDS.toMillis(
            QueuePause.longest(AttemptFile.ofAll(ring.directory(), BenchRing.COPIES), at));
    System.out.printf(Locale.ROOT, "the leader killed: longest pause %d ms%n", pause);
    ring.add(victim.place());
    ring.await(
        sample ->
            QueuePause.leader(ring.node(), TaskKillBenchmark.QUEUE).equals(Optional.of(leader)),
        SETTLE);
    return pause;
  }
}
