package io.kringle.workloads.tasks;

import io.kringle.KringleQueue;
import io.kringle.QueueLimits;
import io.kringle.TaskOptions;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.World;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Enqueues tasks in a simulation, and runs them on all nodes. Some tasks are delayed, cancelled or
 * expire, and some attempts fail. Each acknowledged task must get an outcome that {@link
 * TaskChecker} accepts. While an operator works, a second queue gets its worker only at the end, so
 * that its tasks wait through all procedures.
 *
 * <p>In half of the runs, a {@link DeadTaskChecker} fills another queue up to its quota of dead
 * tasks.
 *
 * <p>Under a full load, a {@link TenantFloodCheck} follows in a quarter of the runs, and a {@link
 * BacklogCheck} in half of them.
 */
public final class TasksDriver implements Driver {
  /** The maximum is below the number of outcomes that a queue keeps, so that all can be checked. */
  static final WorkloadOption TASKS =
      new WorkloadOption("--tasks", "The approximate number of tasks per run", 1, 2_000, 200);

  /** So few that most outcomes are displaced before the checker asks for them. */
  private static final int LISTED_OUTCOMES = 8;

  private static final Figure FIGURE = Figure.total("tasks", "acknowledged tasks");

  public static final Provider PROVIDER = new Provider(FIGURE, TasksDriver::new);

  public static final Workload WORKLOAD =
      new Workload(
          "services",
          "Enqueue and run tasks under random faults, and overload the ring with calls. Check that"
              + " each acknowledged task has one outcome, that no task starts too early or too"
              + " often or is enqueued twice, that no dead task or result vanishes, that retry"
              + " policies and heartbeats are obeyed, and that no node exceeds its capacity.",
          WorkloadOption.ofFaultyRing(TASKS),
          TaskChecker.FIGURES,
          Run.of(
                  PROVIDER,
                  CallsDriver.PROVIDER,
                  AdmissionDriver.declaring(AdmissionDriver.CAPACITY))
              ::run);

  private static final String QUEUE = "mail";
  private static final String PARKED = "parked";
  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final Duration MAX_DELAY = Duration.ofSeconds(5);
  private static final Duration MAX_CLOCK_ERROR = Duration.ofHours(3);
  private static final Duration CLOCK_INTERVAL = Duration.ofSeconds(4);
  private static final int MAX_ATTEMPTS = 5;
  private static final int TENANTS = 3;
  private static final int PRIORITIES = 4;
  private static final int UNIQUE_KEYS = 8;
  private static final int LANES = 3;
  private static final int MAX_LIMIT = 8;
  private static final int MAX_PARTITIONS = 8;
  private static final double IS_LONG = 0.08;
  private static final double HAS_POLICY = 0.4;
  private static final double IS_UNIQUE = 0.15;
  private static final double HAS_LANE = 0.2;
  private static final double IS_DELAYED = 0.3;
  private static final double MAY_EXPIRE = 0.1;
  private static final double IS_CANCELLED = 0.15;
  private static final double IS_PARKED = 0.3;
  private static final double HAS_TIME = 0.1;
  private static final double CLOCKS_ARE_SET = 0.4;
  private static final double IS_SET = 0.3;
  private static final double HAS_LIMIT = 0.3;
  private static final double IS_NEWER = 0.3;
  private static final double IS_FLOODED = 0.25;
  private static final double HAS_BACKLOG = 0.5;
  private static final double IS_PARTITIONED = 0.5;
  private static final double HAS_OUTAGE = 0.5;

  private final RingContext context;
  private final SeededRandom random;
  private final TaskChecker checker;
  private final ScheduleChecker schedules;
  private final IdempotencyChecker effects;
  private final TaskWorkers workers;
  private final Set<String> parked = new HashSet<>();

  /** The processes that wait for the queue, which their workers must not create. */
  private final List<Application> waiting = new ArrayList<>();

  private boolean isPrepared;

  // Drawn before the run, so that a seed keeps them if a protocol's timing changes.
  private final int partitions;
  private final QueueLimits limits;
  private final boolean hasPolicy;
  private final boolean setsClocks;
  private final boolean isFlooded;
  private final boolean hasBacklog;
  private final Optional<DeadTaskChecker> outage;

  private TasksDriver(RingContext context) {
    this.context = context;
    random = context.random();
    checker = new TaskChecker(context);
    schedules = new ScheduleChecker(context, checker, QUEUE);
    effects = new IdempotencyChecker(context, "effects");
    workers = new TaskWorkers(context, checker, schedules, effects);
    boolean isFull = !context.isLight();
    partitions = isFull && random.chance(IS_PARTITIONED) ? random.between(2, MAX_PARTITIONS) : 1;
    limits =
        random.chance(HAS_LIMIT)
            ? QueueLimits.NONE.withMaxRunning(random.between(2, MAX_LIMIT))
            : QueueLimits.NONE;
    hasPolicy = !context.hasOperator() && random.chance(HAS_POLICY);
    if (hasPolicy) {
      checker.retries.queuePolicy = RetryChecker.drawSlowPolicy(random);
    }
    isFlooded = isFull && random.chance(IS_FLOODED);
    hasBacklog = isFull && random.chance(HAS_BACKLOG);
    setsClocks =
        !context.hasOperator() && !context.isUndisturbed() && random.chance(CLOCKS_ARE_SET);
    outage =
        random.chance(HAS_OUTAGE)
            ? Optional.of(new DeadTaskChecker(context, maxDead(context)))
            : Optional.empty();
    context.log(
        "tasks: %d partitions, %s, queue policy %b, flood %b, backlog %b"
            .formatted(partitions, limits, hasPolicy, isFlooded, hasBacklog));
  }

  /** Above the number of tasks that die by chance, and below that of an outage. */
  private static int maxDead(RingContext context) {
    return 20 + context.config().get(TASKS) / 2;
  }

  @Override
  public Map<String, Object> settings() {
    return Map.of("tasks.max-dead", maxDead(context), "tasks.max-retained", LISTED_OUTCOMES);
  }

  private static KringleQueue<String> queue(Application node, String name) {
    return node.kringle().tasks().queue(name, String.class);
  }

  /** Under a light load, the collections also hold the items of other features. */
  @Override
  public ItemCollections observe(World world, ItemCollections collections) {
    ItemCollections below =
        context.isLight()
            ? collections
            : new MixedVersionChecker(
                collections, random.chance(IS_NEWER), context.codec(), checker);
    return new ClaimChecker(below, world, context.codec(), checker);
  }

  @Override
  public void install(Application node) {
    effects.install(node);
  }

  @Override
  public void start(Application node) {
    if (isPrepared) {
      workers.start(node, QUEUE);
      outage.ifPresent(doomed -> doomed.start(node));
    } else {
      waiting.add(node);
    }
  }

  @Override
  public void prepare() {
    if (isPrepared) {
      return;
    }
    if (partitions > 1) {
      context.insist("the creation of the queue", node -> queue(node, QUEUE).create(partitions));
    }
    if (hasPolicy) {
      context.insist(
          "the retry policy", node -> queue(node, QUEUE).retryPolicy(checker.retries.queuePolicy));
    }
    if (!limits.equals(QueueLimits.NONE)) {
      context.insist("the limit of the queue", node -> queue(node, QUEUE).limit(limits));
    }
    schedules.define();
    isPrepared = true;
    waiting.forEach(this::start);
    if (setsClocks) {
      context.clocksAreSet();
      context.every(CLOCK_INTERVAL, this::setClocks);
    }
  }

  /** Sets the time of day of random nodes, and corrects all clocks after the faults. */
  private void setClocks() {
    for (SimulatedMachine member : context.fleet().active()) {
      if (context.haveFaultsEnded() || random.chance(IS_SET)) {
        Duration error = random.between(SOONEST, MAX_CLOCK_ERROR);
        Duration ahead = random.chance(0.5) ? error : error.negated();
        context
            .simulation()
            .setTimeOfDay(member.self().id(), context.haveFaultsEnded() ? Duration.ZERO : ahead);
      }
    }
  }

  @Override
  public Duration interval() {
    return context.config().duration().dividedBy(context.config().get(TASKS));
  }

  @Override
  public void act(Application node) {
    if (context.haveFaultsEnded()) {
      return;
    }
    outage.ifPresent(doomed -> doomed.enqueue(node));
    boolean isParked = context.hasOperator() && random.chance(IS_PARKED);
    TaskChecker.Added task = checker.add(isParked ? TaskOptions.DEFAULT : options());
    if (isParked) {
      parked.add(task.body);
    }
    context.follow(
        node,
        "an enqueue",
        queueOf(node, task).enqueue(task.body, task.options.headers(DerivedHeaders.of(task.body))),
        enqueued -> {
          checker.acknowledged(task, enqueued);
          context.count(FIGURE);
          if (enqueued.isNew() && random.chance(IS_CANCELLED)) {
            context.after(
                random.between(SOONEST, TaskWorkers.MAX_RUN),
                () -> context.anyCaller().ifPresent(at -> cancel(at, task, enqueued.id())));
          }
        });
  }

  private KringleQueue<String> queueOf(Application node, TaskChecker.Added task) {
    return queue(node, parked.contains(task.body) ? PARKED : QUEUE);
  }

  /**
   * Cancels only tasks without lanes and limits. A cancelled attempt runs until its node is
   * notified, and those checks would count it.
   */
  private void cancel(Application node, TaskChecker.Added task, String id) {
    if (task.options.lane().isEmpty() && limits.equals(QueueLimits.NONE)) {
      task.mayBeCancelled = true;
      context.follow(
          node,
          "a cancellation",
          queueOf(node, task).cancel(id),
          isCancelled -> task.isCancelled = isCancelled);
    }
  }

  private TaskOptions options() {
    TaskOptions options =
        TaskOptions.DEFAULT
            .maxAttempts(random.between(2, MAX_ATTEMPTS))
            .timeout(random.chance(IS_LONG) ? TaskWorkers.SHORT_TIMEOUT : Duration.ofSeconds(10))
            .priority(random.between(0, PRIORITIES - 1))
            .tenant("tenant " + random.between(1, TENANTS));
    if (random.chance(IS_UNIQUE)) {
      options = options.unique("key " + random.between(1, UNIQUE_KEYS));
    } else if (random.chance(HAS_LANE)) {
      options = options.lane("lane " + random.between(1, LANES));
    }
    if (random.chance(HAS_POLICY)) {
      options = options.retryPolicy(RetryChecker.drawPolicy(random));
    }
    if (random.chance(MAY_EXPIRE)) {
      options = options.expireAfter(random.between(1, 500) + "ms");
    }
    if (random.chance(HAS_TIME)) {
      return options.at(
          Simulation.BEGIN.plusNanos(context.now()).plus(random.between(SOONEST, MAX_DELAY)));
    }
    return random.chance(IS_DELAYED) ? options.after(random.between(SOONEST, MAX_DELAY)) : options;
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    checker.restoredFrom(backupNanos);
    effects.restoredFrom(backupNanos);
    outage.ifPresent(doomed -> doomed.restoredFrom(backupNanos));
    schedules.ringDestroyed();
  }

  @Override
  public void audit() {
    if (!parked.isEmpty()) {
      context.fleet().joined().forEach(node -> workers.start(node, PARKED));
    }
    context.complete(this::unfinished);
    outage.ifPresent(DeadTaskChecker::audit);
    if (isFlooded) {
      context.awaitStableRing();
      new TenantFloodCheck(context).violation().ifPresent(context::fail);
    }
    if (hasBacklog) {
      context.awaitStableRing();
      new BacklogCheck(context).violation().ifPresent(context::fail);
    }
  }

  /** Polls the tasks without an outcome, and describes one if any remain. */
  private Optional<String> unfinished(Application node) {
    List<TaskChecker.Added> open = checker.open();
    for (TaskChecker.Added task : open) {
      context.onSuccess(
          queueOf(node, task).find(task.id.orElseThrow()),
          status -> checker.statusReceived(task, status));
    }
    return open.isEmpty()
        ? schedules.stopped(node)
        : Optional.of(
            "%d tasks have no outcome, such as '%s': %s"
                .formatted(open.size(), open.get(0).body, open.get(0).said));
  }

  @Override
  public void checkHistory() {
    if (context.isUndisturbed() && context.measured().count(TaskChecker.OVERLAPPING) > 0) {
      context.fail("two attempts of one task ran at the same time, although no fault was injected");
    }
    int max = limits.running().map(each -> each * partitions).orElse(Integer.MAX_VALUE);
    if (context.isUndisturbed() && checker.maxConcurrency() > max) {
      context.fail(checker.maxConcurrency() + " tasks ran concurrently, but the limit is " + max);
    }
  }
}
