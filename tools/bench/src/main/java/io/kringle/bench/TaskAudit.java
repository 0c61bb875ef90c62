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
 * Checks the outcomes of a benchmark's tasks against the logs of all worker processes, even killed
 * ones.
 *
 * <p>A successful attempt is its task's outcome if the process lived long enough to report it. For
 * attempts that ended just before a kill, the audit immediately queries the queue.
 */
final class TaskAudit {
  /** A live process reports an outcome within this time. */
  private static final long REPORT_NANOS = Duration.ofMillis(200).toNanos();

  private static final Duration QUERY_INTERVAL = Duration.ofMillis(10);
  private static final long QUERY_NANOS = Duration.ofSeconds(5).toNanos();

  private final TaskSource source;
  private final KringleQueue<byte[]> queue;
  private final Path directory;
  private final int slots;

  /** The kill time of each killed process, by its attempt file. */
  private final Map<Path, Long> killed = new HashMap<>();

  private final long[] kills;
  private int rounds;

  /** Attempts just before a kill that the queue had as outcomes. */
  private final Set<Attempt> known = ConcurrentHashMap.newKeySet();

  private record Attempt(int task, int number) {}

  TaskAudit(TaskSource source, KringleQueue<byte[]> queue, Path directory, int slots, int rounds) {
    this.source = source;
    this.queue = queue;
    this.directory = directory;
    this.slots = slots;
    this.kills = new long[rounds];
  }

  /** Records a kill, and queries the outcomes of the attempts that ended just before it. */
  void killed(int slot, long at) throws IOException, InterruptedException {
    kills[rounds++] = at;
    List<Attempt> open = new ArrayList<>();
    for (AttemptFile file : AttemptFile.of(directory, slot)) {
      if (killed.putIfAbsent(file.path(), at) == null) {
        file.read(
            (task, attempt, begun, ended) -> {
              if (ended > at - REPORT_NANOS) {
                open.add(new Attempt(task, attempt));
              }
            });
      }
    }
    while (!open.isEmpty() && System.nanoTime() - at < QUERY_NANOS) {
      List<Attempt> queried =
          open.stream().filter(each -> source.id(each.task()).isPresent()).toList();
      open.removeAll(queried);
      CompletableFuture.allOf(
              queried.stream().map(this::query).toArray(CompletableFuture<?>[]::new))
          .join();
      Pause.of(QUERY_INTERVAL);
    }
  }

  private CompletableFuture<Void> query(Attempt attempt) {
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

  /** Counts of acknowledged tasks, those without an outcome, and tasks with several outcomes. */
  record Outcomes(int acknowledged, int lost, int twice) {}

  Outcomes outcomes(int from, int to) throws IOException {
    boolean[] isAcknowledged = source.acknowledged();
    byte[] outcomes = new byte[isAcknowledged.length];
    for (AttemptFile file : files()) {
      long reported = killed.getOrDefault(file.path(), Long.MAX_VALUE) - REPORT_NANOS;
      file.read(
          (task, attempt, begun, ended) -> {
            if (ended != 0 && (ended <= reported || known.contains(new Attempt(task, attempt)))) {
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

  long longestPause() throws IOException {
    return QueuePause.longest(files(), kills[rounds - 1]);
  }

  /** Returns the sorted delays between a kill and the retries of its tasks. */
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
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "a task started twice although no node had been killed yet"));
  }

  /** Returns the first start time of each timer, or 0 if it never started. */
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

  /** Returns the sorted lateness, in nanoseconds, of the timers whose due time matches. */
  long[] lateness(long[] begun, LongPredicate due) {
    LongStream.Builder late = LongStream.builder();
    for (int timer = 0; timer < begun.length; timer++) {
      if (begun[timer] != 0 && due.test(source.dueTo(timer))) {
        late.add(Math.max(0, begun[timer] - source.dueTo(timer)));
      }
    }
    return late.build().sorted().toArray();
  }

  LongStream kills() {
    return Arrays.stream(kills, 0, rounds);
  }

  private List<AttemptFile> files() throws IOException {
    return AttemptFile.ofAll(directory, slots);
  }
}
