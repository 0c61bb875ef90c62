package io.kringle.bench;

import io.kringle.KringleQueue;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.ResultLine;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Measures a queue with a large backlog: its memory use, and how long it pauses when its leader is
 * killed. Exits with code 1 if a target is missed.
 */
public final class BacklogBenchmark {
  private static final Duration RUNNING = Duration.ofSeconds(10);
  private static final Duration AFTERWARDS = Duration.ofSeconds(8);
  private static final int PROGRESS_STEP = 100_000;

  /** Milliseconds from the kill, including the election of a new leader. */
  private static final long PAUSE_TARGET = 1_000;

  private static final long HEAP_TARGET = 64;
  private static final String DEFAULTS = "--durability os --tasks 1000000 --kills 1";

  private BacklogBenchmark() {}

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BenchRing.measure(
        NodeRole.AUDITED_WORKER,
        options.text("durability"),
        ring -> measure(ring, options.number("tasks"), options.number("kills")));
  }

  private static boolean measure(BenchRing ring, int tasks, int kills)
      throws IOException, InterruptedException {
    KringleQueue<byte[]> queue = ring.node().tasks().queue(TaskKillBenchmark.QUEUE, byte[].class);
    Stages.await(queue.pause());
    TaskSource source = new TaskSource(queue, 0);
    long empty = Machine.usedHeapMib();
    long begin = System.nanoTime();
    while (source.issued() < tasks) {
      source.add(Math.min(PROGRESS_STEP, tasks - source.issued()));
      System.out.printf(
          Locale.ROOT,
          "%d added, %.0f a second%n",
          source.issued(),
          source.issued() * 1e9 / (System.nanoTime() - begin));
    }
    long full = Machine.usedHeapMib();
    TaskKillBenchmark.work(ring.node(), AttemptFile.create(ring.directory(), 0));
    Stages.await(queue.resume());
    long longest = 0;
    for (int i = 0; i < kills; i++) {
      Pause.of(RUNNING);
      longest = Math.max(longest, pause(ring));
    }
    long waiting = Stages.await(queue.status()).waiting();
    boolean holds = longest <= PAUSE_TARGET && full - empty <= HEAP_TARGET;
    return new ResultLine()
        .add("what=backlog tasks=%d refused=%d waiting=%d", tasks, source.refused(), waiting)
        .add("heap-mb=%d heap-mark-mb=%d", full - empty, HEAP_TARGET)
        .add("pause-ms=%d pause-mark-ms=%d", longest, PAUSE_TARGET)
        .printVerdict(holds);
  }

  /** Kills the node that leads the queue; returns how long the queue stood still, in ms. */
  private static long pause(BenchRing ring) throws IOException, InterruptedException {
    String leader = QueuePause.leader(ring, TaskKillBenchmark.QUEUE).orElseThrow();
    BenchRing.Other victim = ring.other(other -> other.id().equals(leader));
    long at = System.nanoTime();
    ring.kill(victim);
    Pause.of(AFTERWARDS);
    long pause =
        TimeUnit.NANOSECONDS.toMillis(
            QueuePause.longest(AttemptFile.ofAll(ring.directory(), BenchRing.COPIES), at));
    System.out.printf(
        Locale.ROOT,
        "after the queue's leader was killed, task processing paused for at most %d ms%n",
        pause);
    ring.add(victim.slot());
    ring.await(
        sample -> QueuePause.leader(ring, TaskKillBenchmark.QUEUE).equals(Optional.of(leader)),
        BenchRing.SETTLE);
    return pause;
  }
}
