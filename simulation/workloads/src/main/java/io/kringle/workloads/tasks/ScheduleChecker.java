package io.kringle.workloads.tasks;

import io.kringle.KringleQueue;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskStatus;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Defines two schedules in a simulation, and checks the recurring tasks that they enqueue. */
final class ScheduleChecker {
  private static final String BODY_PREFIX = "of schedule ";

  private static final String OFTEN = "often";
  private static final String BY_DATE = "each minute";
  private static final Duration PERIOD = Duration.ofSeconds(3);

  private static final Duration LONG_PERIOD = Duration.ofSeconds(15);

  /** The maximum gap between two tasks of a schedule whose queue has a leader. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  private final RingContext context;
  private final TaskChecker checker;
  private final String queue;
  private final Map<Instant, String> byTime = new HashMap<>();
  private final Set<String> frequentTasks = new HashSet<>();

  private long lastAdded;
  private Optional<Instant> last = Optional.empty();

  ScheduleChecker(RingContext context, TaskChecker checker, String queue) {
    this.context = context;
    this.checker = checker;
    this.queue = queue;
  }

  /** Blocks until both schedules are defined. */
  void define() {
    put(OFTEN, Schedule.every((context.isLight() ? LONG_PERIOD : PERIOD).toSeconds() + "s"));
    put(BY_DATE, Schedule.cron("* * * * *", "Europe/Berlin"));
  }

  private void put(String name, Schedule schedule) {
    context.insist(
        "the definition of a schedule",
        node -> queue(node).schedules().put(name, schedule, BODY_PREFIX + name));
  }

  private KringleQueue<String> queue(Application node) {
    return node.kringle().tasks().queue(queue, String.class);
  }

  /** A restored schedule repeats the occurrences since the backup. */
  void ringDestroyed() {
    byTime.clear();
    frequentTasks.clear();
  }

  static boolean isOfSchedule(TaskRun run) {
    return run.body().startsWith(BODY_PREFIX);
  }

  /** Checks a scheduled task when it starts. */
  void begin(TaskRun run) {
    if (run.body().equals(BODY_PREFIX + OFTEN)) {
      frequentTasks.add(run.id());
    }
    // After a correction of the clocks, a schedule runs again what it has run early.
    if (run.time().isEmpty() || !context.areClocksRight()) {
      return;
    }
    checker.checkTime(run);
    String other = byTime.putIfAbsent(run.time().get(), run.id());
    if (other != null && !other.equals(run.id())) {
      checker.violation(
          "a schedule added two tasks instead of one for its occurrence at " + run.time().get());
    }
  }

  /** Polls the frequent schedule, and returns a violation if it has stalled. */
  Optional<String> stopped(Application node) {

    int begun = frequentTasks.size();
    context.onSuccess(
        queue(node).schedules().find(OFTEN),
        found -> found.ifPresent(status -> statusReceived(node, status, begun)));
    boolean goesOn = context.now() - lastAdded < MAX_PAUSE.toNanos();
    return goesOn
        ? Optional.empty()
        : Optional.of("a schedule has stalled: it has added no task for a period of " + MAX_PAUSE);
  }

  private void statusReceived(Application node, ScheduleStatus status, int begun) {
    if (status.added() < begun) {
      checker.violation(
          "%d tasks have run of a schedule that counts fewer: %s".formatted(begun, status));
    }
    if (!status.last().equals(last)) {
      last = status.last();
      lastAdded = context.now();
      context.onSuccess(
          queue(node).find(status.lastTask().orElseThrow()), task -> checkKnown(status, task));
    }
  }

  private void checkKnown(ScheduleStatus schedule, Optional<TaskStatus> task) {
    if (task.isEmpty()) {
      checker.violation("the queue has no record of the last task of " + schedule);
    }
  }
}
