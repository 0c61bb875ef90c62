package io.kringle.tasks.sim;

import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.ring.Bytes;
import io.kringle.ring.Result;
import io.kringle.sim.stack.StackNode;
import io.kringle.tasks.Schedules;
import io.kringle.tasks.TaskQueues;
import io.kringle.tasks.TaskQueues.Run;
import io.kringle.tasks.runtime.TasksLayer;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Two schedules of a queue, what they have added, and whether that is as it was promised. */
final class ScheduleChecker {
  /** The bodies of their tasks begin so. */
  private static final String BODY_PREFIX = "of schedule ";

  private static final String OFTEN = "often";
  private static final String BY_DATE = "each minute";
  private static final Duration PERIOD = Duration.ofSeconds(3);

  /** A schedule whose queue has a leader has added a task within this time. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  private final Simulation simulation;
  private final TaskChecker checker;
  private final String queue;
  private final Set<String> defined = new HashSet<>();

  /** The tasks for each time of day. */
  private final Map<Long, String> byTime = new HashMap<>();

  /** Whether the time of day is what it is. */
  private boolean areClocksRight = true;

  private long lastAdded;
  private Optional<Instant> last = Optional.empty();

  ScheduleChecker(Simulation simulation, TaskChecker checker, String queue) {
    this.simulation = simulation;
    this.checker = checker;
    this.queue = queue;
  }

  /** A clock was set: times of day mean nothing from now on. */
  void clockSet() {
    areClocksRight = false;
  }

  boolean areClocksRight() {
    return areClocksRight;
  }

  /** Defines them, unless that was acknowledged. */
  void define(StackNode node) {
    put(node, OFTEN, Schedule.every(PERIOD.toSeconds() + "s"));
    put(node, BY_DATE, Schedule.cron("* * * * *", "Europe/Berlin"));
  }

  private void put(StackNode node, String name, Schedule schedule) {
    if (!defined.contains(name)) {
      node.layer(TasksLayer.class)
          .tasks()
          .schedules()
          .put(
              queue,
              name,
              schedule,
              Bytes.utf8(BODY_PREFIX + name),
              TaskOptions.DEFAULT,
              result -> result.map(status -> defined.add(status.name())));
    }
  }

  static boolean isOfSchedule(Run run) {
    return run.body().toUtf8().startsWith(BODY_PREFIX);
  }

  /** A task begins that one of them has added. */
  void begin(Run run) {
    if (run.time() == 0) {
      return;
    }
    if (areClocksRight) {
      checker.checkTime(run);
    }
    String other = byTime.putIfAbsent(run.time(), run.id());
    if (other != null && !other.equals(run.id())) {
      checker.violation("there were two tasks for " + Instant.ofEpochMilli(run.time()));
    }
  }

  /** Asks how the one that adds tasks often goes on; why it does not, or nothing. */
  Optional<String> stopped(StackNode node) {
    Schedules schedules = node.layer(TasksLayer.class).tasks().schedules();
    schedules.find(queue, OFTEN, result -> statusReceived(node, result));
    boolean goesOn = defined.contains(OFTEN) && simulation.now() - lastAdded < MAX_PAUSE.toNanos();
    return goesOn ? Optional.empty() : Optional.of("a schedule has added nothing for " + MAX_PAUSE);
  }

  private void statusReceived(StackNode node, Result<Optional<ScheduleStatus>> result) {
    Optional<ScheduleStatus> status =
        result.fold(found -> found, failure -> Optional.<ScheduleStatus>empty());
    if (status.isPresent() && !status.get().last().equals(last)) {
      last = status.get().last();
      lastAdded = simulation.now();
      node.layer(TasksLayer.class)
          .tasks()
          .find(
              queue,
              status.get().lastTask().orElseThrow(),
              (Result<Optional<TaskQueues.Status>> found) ->
                  found.map(task -> known(status.get(), task)));
    }
  }

  private boolean known(ScheduleStatus schedule, Optional<TaskQueues.Status> task) {
    if (task.isEmpty()) {
      checker.violation("the queue knows nothing of the last task of " + schedule);
    }
    return task.isPresent();
  }
}
