package io.kringle.bench;

import io.kringle.KringleQueue;
import io.kringle.TaskState;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * Checks the outcomes of tasks while nodes were killed, from the {@link AttemptFile}s of all
 * processes, the killed ones among them.
 *
 * <p>An attempt that has succeeded is the outcome of its task if its process lived on to tell it.
 * Of those that ended just before their process was killed, the queue is asked at once which ones
 * it has as outcomes.
 */
final class TaskAudit {
  /** An outcome is told by then, unless its process is killed. */
  private static final long TOLD_NANOS = Duration.ofMillis(200).toNanos();

  private static final Duration ASK_INTERVAL = Duration.ofMillis(10);
  private static final long ASK_NANOS = Duration.ofSeconds(5).toNanos();

  private final TaskSource source;
  private final KringleQueue<byte[]> queue;
  private final Path directory;
  private final int places;

  /** When each process that was killed was, by its file. */
  private final Map<Path, Long> killed = new HashMap<>();

  private final long[] kills;
  private int rounds;

  /** Attempts just before a kill that the queue had as outcomes. */
  private final Set<Attempt> known = ConcurrentHashMap.newKeySet();

  private record Attempt(int task, int number) {}

  /**
   * An audit.
   *
   * @param places of nodes, with files in this directory
   * @param rounds how many kills there are to be
   */
  TaskAudit(TaskSource source, KringleQueue<byte[]> queue, Path directory, int places, int rounds) {
    this.source = source;
    this.queue = queue;
    this.directory = directory;
    this.places = places;
    this.kills = new long[rounds];
  }

  /** The process with a node at this place was killed. */
  void killed(int place, long at) throws IOException, InterruptedException {
    kills[rounds++] = at;
    List<Attempt> open = new ArrayList<>();
    for (AttemptFile file : AttemptFile.of(directory, place)) {
      if (killed.putIfAbsent(file.path(), at) == null) {
        file.read(
            (task, attempt, begun, ended) -> {
              if (ended > at - TOLD_NANOS) {
                open.add(new Attempt(task, attempt));
              }
            });
      }
    }
    while (!open.isEmpty() && System.nanoTime() - at < ASK_NANOS) {
      List<Attempt> asked =
          open.stream().filter(each -> source.id(each.task()).isPresent()).toList();
      open.removeAll(asked);
      CompletableFuture.allOf(asked.stream().map(this::ask).toArray(CompletableFuture<?>[]::new))
          .join();
      Pause.of(ASK_INTERVAL);
    }
  }

  private CompletableFuture<Void> ask(Attempt attempt) {
    return queue
        .find(source.id(attempt.task()).orElseThrow())
        .thenAccept(
            found ->
                found
                    .filter(task -> task.state() == TaskState.DONE)
                    .filter(task -> task.attempt() == attempt.number())
                    .ifPresent(isOutcome -> known.add(attempt)))
        .toCompletableFuture();
  }

  /**
   * What has come of all tasks.
   *
   * @param lost acknowledged, and without an outcome
   * @param twice with more than one
   */
  record Outcomes(int acknowledged, int lost, int twice) {}

  /** Counts outcomes, of the tasks with these numbers. */
  Outcomes outcomes(int from, int to) throws IOException {
    boolean[] isAcknowledged = source.acknowledged();
    byte[] outcomes = new byte[isAcknowledged.length];
    for (AttemptFile file : files()) {
      long told = killed.getOrDefault(file.path(), Long.MAX_VALUE) - TOLD_NANOS;
      file.read(
          (task, attempt, begun, ended) -> {
            if (ended != 0 && (ended <= told || known.contains(new Attempt(task, attempt)))) {
              outcomes[task]++;
            }
          });
    }
    int acknowledged = 0;
    int lost = 0;
    int twice = 0;
    for (int task = from; task < to; task++) {
      acknowledged += isAcknowledged[task] ? 1 : 0;
      lost += isAcknowledged[task] && outcomes[task] == 0 ? 1 : 0;
      twice += outcomes[task] > 1 ? 1 : 0;
    }
    return new Outcomes(acknowledged, lost, twice);
  }

  /** For how long the last kill had the queue stand still. */
  long longestPause() throws IOException {
    return QueuePause.longest(files(), kills[rounds - 1]);
  }

  /** How long after a kill tasks of the dead node began again; sorted. */
  long[] repeated() throws IOException {
    LongStream.Builder after = LongStream.builder();
    for (AttemptFile file : files()) {
      file.read(
          (task, attempt, begun, ended) -> {
            if (attempt > 1) {
              after.add(begun - lastKill(begun));
            }
          });
    }
    return after.build().sorted().toArray();
  }

  private long lastKill(long before) {
    return Arrays.stream(kills, 0, rounds)
        .filter(kill -> kill < before)
        .max()
        .orElseThrow(() -> new IllegalStateException("a task began twice before the first kill"));
  }

  /** When each timer began first; 0: it did not. */
  long[] timersBegun() throws IOException {
    long[] first = new long[source.timers()];
    for (AttemptFile file : files()) {
      file.read(
          (task, attempt, begun, ended) -> {
            if (task < first.length && (first[task] == 0 || begun < first[task])) {
              first[task] = begun;
            }
          });
    }
    return first;
  }

  /** How late timers began that were due at such times, in nanoseconds; sorted. */
  long[] lateness(long[] begun, LongPredicate due) {
    LongStream.Builder late = LongStream.builder();
    for (int timer = 0; timer < begun.length; timer++) {
      if (begun[timer] != 0 && due.test(source.dueTo(timer))) {
        late.add(Math.max(0, begun[timer] - source.dueTo(timer)));
      }
    }
    return late.build().sorted().toArray();
  }

  /** When nodes were killed. */
  LongStream kills() {
    return Arrays.stream(kills, 0, rounds);
  }

  private List<AttemptFile> files() throws IOException {
    return AttemptFile.ofAll(directory, places);
  }
}
