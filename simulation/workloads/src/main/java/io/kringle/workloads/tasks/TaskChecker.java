package io.kringle.workloads.tasks;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Records a simulated queue's tasks and their runs, and checks the queue's guarantees. */
final class TaskChecker {
  static final Figure ADDED = Figure.total("added", "acknowledged tasks");
  static final Figure ATTEMPTS = Figure.total("attempts", "attempts that started");
  static final Figure OVERLAPPING =
      Figure.total("overlapping", "attempts that started while an earlier one was running");
  static final Figure DONE = Figure.total("done", "tasks that succeeded");
  static final Figure DEAD = Figure.total("dead", "tasks that failed for good");
  static final Figure LOST = Figure.total("lost", "acknowledged tasks without a valid outcome");
  static final List<Figure> FIGURES =
      List.of(ADDED, ATTEMPTS, OVERLAPPING, DONE, DEAD, DeadTaskChecker.REFUSED, LOST);

  /** The maximum rate of a clock relative to real time. */
  static final double FASTEST_CLOCK = 1.1;

  final RetryChecker retries = new RetryChecker();

  private final RunContext context;
  private final Map<String, Added> added = new LinkedHashMap<>();

  /** By the body of the task, because an id is unique only within its queue. */
  private final Map<String, List<Attempt>> attempts = new HashMap<>();

  private final Set<String> keysDone = new HashSet<>();

  private final Set<Attempt> running = new HashSet<>();
  private int maxConcurrency;

  TaskChecker(RunContext context) {
    this.context = context;
  }

  /** A submitted task. Its body is unique. */
  static final class Added {
    final String body;
    final TaskOptions options;
    final long at;

    /** The acknowledged id. */
    Optional<String> id = Optional.empty();

    Optional<String> ranAs = Optional.empty();

    /** The last status that the queue reported, for messages. */
    String said = "";

    boolean hasOutcome;

    long acknowledgedAt = Long.MAX_VALUE;

    boolean hasBegun;

    /** Whether a caller tried to cancel the task. */
    boolean mayBeCancelled;

    boolean isCancelled;

    Added(String body, TaskOptions options, long at) {
      this.body = body;
      this.options = options;
      this.at = at;
    }
  }

  /** What became of an attempt. */
  enum Outcome {
    NONE,
    DONE,
    FAILED,
    RETURNED
  }

  static final class Attempt {
    final TaskRun run;
    final BooleanSupplier isAtWork;
    Outcome outcome = Outcome.NONE;
    boolean isBeforeRestore;

    Attempt(TaskRun run, BooleanSupplier isAtWork) {
      this.run = run;
      this.isAtWork = isAtWork;
    }

    private boolean counts() {
      return !isBeforeRestore && outcome != Outcome.RETURNED;
    }
  }

  Added add(TaskOptions options) {
    Added task = new Added("task " + added.size(), options, context.now());
    added.put(task.body, task);
    return task;
  }

  void acknowledged(Added task, EnqueuedTask as) {
    context.count(ADDED);
    task.id = Optional.of(as.id());
    if (!as.isNew()) {
      context.fail(task.body + " was taken for the task " + as.id() + ", which has another body");
    }
    task.acknowledgedAt = context.now();
  }

  /**
   * Expects only the tasks in a backup that began at this time. Their attempts may be repeated, and
   * their cancellations undone.
   */
  void restoredFrom(long backupNanos) {
    for (Added task : added.values()) {
      task.id = task.id.filter(any -> task.acknowledgedAt < backupNanos);
      task.acknowledgedAt = task.id.isPresent() ? task.acknowledgedAt : Long.MAX_VALUE;
      task.hasBegun = false;
      task.isCancelled = false;
    }
    attempts.values().stream()
        .flatMap(List::stream)
        .forEach(attempt -> {
          attempt.isBeforeRestore = true;
          retries.discard(attempt.run);
        });
  }

  /** Fails the run, for the checkers of single aspects of a queue. */
  void violation(String what) {
    context.fail(what);
  }

  /**
   * Records the start of an attempt. {@code isAtWork} is false once it is revoked or its node died.
   */
  Attempt begin(TaskRun run, BooleanSupplier isAtWork) {
    context.count(ATTEMPTS);

    Added task = added.get(run.body());
    if (task == null) {
      context.fail("a task ran that was never enqueued: " + run);
      return new Attempt(run, isAtWork);
    }
    if (!task.ranAs.orElse(run.id()).equals(run.id())) {
      context.fail(
          task.body + " was added twice, as " + task.ranAs.orElse("") + " and " + run.id());
    }
    task.ranAs = Optional.of(run.id());
    long waited = (long) ((context.now() - task.at) * FASTEST_CLOCK);
    if (waited < task.options.delay().toNanos()) {
      context.fail("%s started %d ms too early".formatted(task.body, early(task, waited)));
    }
    retries.violation(run, task.options.retryPolicy(), context.now()).ifPresent(context::fail);
    if (run.attempt() > task.options.maxAttempts()) {
      context.fail(run + " exceeds the maximum number of attempts");
    }
    List<Attempt> before = attempts.computeIfAbsent(task.body, none -> new ArrayList<>());
    checkLane(task);
    if (before.stream().anyMatch(each -> each.counts() && each.run.attempt() == run.attempt())) {
      context.fail(run + " repeats the number of an earlier attempt");
    }
    if (before.stream()
        .anyMatch(each -> each.outcome == Outcome.NONE && each.isAtWork.getAsBoolean())) {
      context.count(OVERLAPPING);
    }
    Attempt attempt = new Attempt(run, isAtWork);
    before.add(attempt);
    running.add(attempt);
    maxConcurrency = Math.max(maxConcurrency, running.size());
    return attempt;
  }

  /** Checks that no task starts or restarts after a later task of its lane has started. */
  private void checkLane(Added task) {
    task.hasBegun = true;
    if (task.options.lane().isPresent()) {
      added.values().stream()
          .filter(other -> other.hasBegun && other.options.lane().equals(task.options.lane()))
          .filter(other -> other.at > task.acknowledgedAt)
          .findFirst()
          .map(other -> other.body + " overtook " + task.body + " in their FIFO lane")
          .ifPresent(context::fail);
    }
  }

  /** Checks that a task does not start before its time of day. Requires correct clocks. */
  void checkTime(TaskRun run) {
    long now = Simulation.BEGIN.toEpochMilli() + Duration.ofNanos(context.now()).toMillis();
    long early = run.time().map(Instant::toEpochMilli).orElse(0L) - now;
    if (early > 0) {
      context.fail("%s started %d ms before it was due".formatted(run, early));
    }
  }

  private static long early(Added task, long waited) {
    return Duration.ofNanos(task.options.delay().toNanos() - waited).toMillis();
  }

  void end(Attempt attempt, Outcome outcome) {
    attempt.outcome = outcome;
    over(attempt);
  }

  /** Checks the end of an attempt that was sending heartbeats, in a run without faults. */
  void interruptedDespiteHeartbeats(TaskRun run) {
    Added task = added.get(run.body());
    if (task != null && !task.mayBeCancelled) {
      context.fail(run + " was interrupted without any fault, although it was sending heartbeats");
    }
  }

  void over(Attempt attempt) {
    running.remove(attempt);
  }

  /** Returns the peak number of concurrent attempts. Attempts on dead nodes never end. */
  int maxConcurrency() {
    return maxConcurrency;
  }

  List<Added> open() {
    return added.values().stream().filter(task -> task.id.isPresent() && !task.hasOutcome).toList();
  }

  void statusReceived(Added task, Optional<TaskStatus> status) {
    if (task.hasOutcome) {
      return;
    }
    task.said = status.map(TaskChecker::describe).orElse("no status");
    if (status.isEmpty()) {
      context.count(LOST);
      task.hasOutcome = true;
      context.fail(task.body + " was acknowledged, but the queue has no record of it");
    } else if (status.get().state() != TaskState.WAITING
        && status.get().state() != TaskState.RUNNING) {
      task.hasOutcome = true;
      check(task, status.get());
    }
  }

  private static String describe(TaskStatus status) {
    return "%s is %s after attempt %d of %d (%s)"
        .formatted(
            status.id(), status.state(), status.attempt(), status.maxAttempts(), status.reason());
  }

  private void check(Added task, TaskStatus status) {
    if (status.state() == TaskState.CANCELLED ? !task.mayBeCancelled : task.isCancelled) {
      context.fail(
          "the final state of %s contradicts the responses to the requests to cancel it: %s"
              .formatted(task.body, task.said));
    } else if (status.state() == TaskState.EXPIRED) {
      checkExpiry(task);
    } else if (status.state() != TaskState.CANCELLED) {
      checkAttempts(task, status);
    }
  }

  private void checkExpiry(Added task) {
    boolean hasBegun =
        attempts.getOrDefault(task.body, List.of()).stream().anyMatch(Attempt::counts);
    if (hasBegun || task.options.expireAfter().isEmpty()) {
      context.count(LOST);
      context.fail(
          task.body
              + " was dropped as expired, but only a task that has an expiry and never started may"
              + " expire");
    }
  }

  /** Returns what a successful attempt returns. */
  static String result(String body, int attempt) {
    return body + ", attempt " + attempt;
  }

  private void checkAttempts(Added task, TaskStatus status) {
    boolean isDone = status.state() == TaskState.DONE;
    boolean hasSucceeded =
        attempts.getOrDefault(task.body, List.of()).stream()
            .filter(each -> each.run.attempt() == status.attempt())
            .anyMatch(each -> each.outcome == Outcome.DONE);
    if (isDone && !hasSucceeded) {
      context.count(LOST);
      context.fail(
          "%s is done, but its last attempt did not succeed: %s".formatted(task.body, task.said));
    }
    if (isDone && !status.result().equals(Optional.of(result(task.body, status.attempt())))) {
      context.count(LOST);
      context.fail(
          "%s is done, but has the result %s: %s".formatted(task.body, status.result(), task.said));
    }
    if (!isDone
        && status.attempt() != task.options.maxAttempts()
        && !retries.hasFailedFinally(task.body, status.attempt())) {
      context.fail("%s was dead-lettered with attempts left: %s".formatted(task.body, task.said));
    }
    if (isDone && !task.options.unique().map(keysDone::add).orElse(true)) {
      context.fail("two tasks with the same unique key both completed; the second is " + task.body);
    }
    context.count(isDone ? DONE : DEAD);
  }
}
