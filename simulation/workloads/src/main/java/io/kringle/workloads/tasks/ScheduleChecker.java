package io.kringle.workloads.tasks;

import static io.kringle.sim.Results.ifOk;

import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.sim.stack.StackNode;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.protocol.RingSchedules;
import io.kringle.tasks.protocol.Tasks;
import io.kringle.testkit.Simulation;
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

  /** The maximum gap between two tasks of a schedule whose queue has a leader. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  private final Simulation simulation;
  private final TaskChecker checker;
  private final String queue;
  private final Set<String> defined = new HashSet<>();
  private final Map<Long, String> byTime = new HashMap<>();
  private final Set<String> frequentTasks = new HashSet<>();
  private boolean areClocksRight = true;

  private long lastAdded;
  private Optional<Instant> last = Optional.empty();

  ScheduleChecker(Simulation simulation, TaskChecker checker, String queue) {
    this.simulation = simulation;
    this.checker = checker;
    this.queue = queue;
  }

  /** Disables the checks of the time of day, because a clock was set. */
  void clockSet() {
    areClocksRight = false;
  }

  boolean areClocksRight() {
    return areClocksRight;
  }

  void define(StackNode node) {
    put(node, OFTEN, Schedule.every(PERIOD.toSeconds() + "s"));
    put(node, BY_DATE, Schedule.cron("* * * * *", "Europe/Berlin"));
  }

  private void put(StackNode node, String name, Schedule schedule) {
    if (!defined.contains(name)) {
      node.layer(Tasks.class)
          .schedules(queue)
          .put(
              name,
              schedule,
              Bytes.utf8(BODY_PREFIX + name),
              TaskOptions.DEFAULT,
              ifOk(status -> defined.add(status.name())));
    }
  }

  static boolean isOfSchedule(Run run) {
    return run.body().toUtf8().startsWith(BODY_PREFIX);
  }

  /** Checks a scheduled task when it starts. */
  void begin(Run run) {
    if (run.body().toUtf8().equals(BODY_PREFIX + OFTEN)) {
      frequentTasks.add(run.id());
    }
    if (run.time() == 0) {
      return;
    }
    if (areClocksRight) {
      checker.checkTime(run);
    }
    String other = byTime.putIfAbsent(run.time(), run.id());
    // After a correction of the clocks, a schedule runs again what it has run early.
    if (areClocksRight && other != null && !other.equals(run.id())) {
      checker.violation(
          "a schedule added two tasks instead of one for its occurrence at "
              + Instant.ofEpochMilli(run.time()));
    }
  }

  /** Polls the frequent schedule, and returns a violation if it has stalled. */
  Optional<String> stopped(StackNode node) {
    RingSchedules schedules = node.layer(Tasks.class).schedules(queue);
    int begun = frequentTasks.size();
    schedules.find(
        OFTEN, ifOk(found -> found.ifPresent(status -> statusReceived(node, status, begun))));
    boolean goesOn = defined.contains(OFTEN) && simulation.now() - lastAdded < MAX_PAUSE.toNanos();
    return goesOn
        ? Optional.empty()
        : Optional.of("a schedule has stalled: it has added no task for a period of " + MAX_PAUSE);
  }

  private void statusReceived(StackNode node, ScheduleStatus status, int begun) {
    if (status.added() < begun) {
      checker.violation(
          "%d tasks have run of a schedule that counts fewer: %s".formatted(begun, status));
    }
    if (!status.last().equals(last)) {
      last = status.last();
      lastAdded = simulation.now();
      node.layer(Tasks.class)
          .find(queue, status.lastTask().orElseThrow(), ifOk(task -> checkKnown(status, task)));
    }
  }

  private void checkKnown(ScheduleStatus schedule, Optional<TaskStatus> task) {
    if (task.isEmpty()) {
      checker.violation("the queue has no record of the last task of " + schedule);
    }
  }
}
