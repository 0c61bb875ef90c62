package io.kringle.workloads.tasks;

import static io.kringle.sim.Results.ifOk;

import io.kringle.QueueLimits;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.ring.Codec;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.stack.StackSettings;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.tasks.protocol.Tasks;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs one simulation of task queues under faults, determined by a random seed.
 *
 * <ol>
 *   <li>The ring forms without faults.
 *   <li>Under faults, random nodes enqueue tasks and all nodes run them. Some tasks are delayed,
 *       cancelled or expire, and some attempts fail.
 *   <li>The nodes become one ring again, with equal replicas.
 *   <li>Within {@link #MAX_HEALING} each acknowledged task has an outcome that {@link TaskChecker}
 *       accepts.
 *   <li>A {@link TenantFloodCheck} follows in a quarter of the runs, and a {@link BacklogCheck} in
 *       half of them.
 * </ol>
 */
public final class TasksRun {
  /** The maximum is below the number of outcomes that a queue keeps, so that all can be checked. */
  static final WorkloadOption TASKS =
      new WorkloadOption("--tasks", "The approximate number of tasks per run", 1, 2_000, 200);

  public static final Workload WORKLOAD =
      new Workload(
          "services",
          "Enqueue and run tasks under random faults, then overload a ring with calls. Check that"
              + " each acknowledged task has one outcome, that no task starts too early or too"
              + " often or is enqueued twice, that retry policies and heartbeats are obeyed, and"
              + " that no node exceeds its capacity.",
          List.of(WorkloadOption.NODES, WorkloadOption.CLIENT_NODES, WorkloadOption.SECONDS, TASKS),
          TaskChecker.FIGURES,
          TasksRun::runWithAdmission);

  private static final String QUEUE = "mail";
  private static final Duration MAX_HEALING = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final Duration MAX_DELAY = Duration.ofSeconds(5);
  private static final double IS_LONG = 0.08;
  private static final double HAS_POLICY = 0.4;
  private static final int MAX_ATTEMPTS = 5;
  private static final int TENANTS = 3;
  private static final int PRIORITIES = 4;
  private static final int UNIQUE_KEYS = 8;
  private static final double IS_UNIQUE = 0.15;
  private static final int LANES = 3;
  private static final double HAS_LANE = 0.2;
  private static final double IS_DELAYED = 0.3;
  private static final double MAY_EXPIRE = 0.1;
  private static final double IS_CANCELLED = 0.15;
  private static final double HAS_TIME = 0.1;
  private static final double CLOCKS_ARE_SET = 0.4;
  private static final double IS_SET = 0.3;
  private static final Duration FARTHEST = Duration.ofHours(3);
  private static final Duration CLOCK_INTERVAL = Duration.ofSeconds(4);
  private static final double HAS_LIMIT = 0.3;
  private static final int LOWEST_LIMIT = 2;
  private static final int HIGHEST_LIMIT = 8;
  private static final double IS_NEWER = 0.3;
  private static final double IS_FLOODED = 0.25;
  private static final double HAS_BACKLOG = 0.5;
  private static final double IS_PARTITIONED = 0.5;
  private static final int MAX_PARTITIONS = 8;

  private final RunConfig config;
  private final RunContext context;
  private final Simulation simulation;
  private final SeededRandom random;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final TaskChecker checker;
  private final ScheduleChecker schedules;
  private final IdempotencyChecker calls;
  private final TaskWorkers workers;
  private int partitions = 1;
  private boolean isLimited;
  private QueueLimits limits = QueueLimits.NONE;

  TasksRun(RunConfig config) {
    this.config = config;
    context = config.newContext();
    Codec codec = context.codec();
    simulation = context.simulation();
    random = context.random();
    checker = new TaskChecker(context);
    WorldFilter watched =
        config
            .filter()
            .overCollections(
                (world, collections) ->
                    new ClaimChecker(
                        new MixedVersionChecker(
                            collections, random.chance(IS_NEWER), codec, checker),
                        world,
                        codec,
                        checker));
    StackNodeFactory stack =
        new StackNodeFactory(codec, StackSettings.draw(random).stack(), watched);
    harness = new StackHarness(config, context, stack, POLL_INTERVAL);
    ring = harness.ring();
    schedules = new ScheduleChecker(simulation, checker, QUEUE);
    calls = new IdempotencyChecker(context);
    workers = new TaskWorkers(context, ring, checker, schedules, calls, config.faults().isEmpty());
  }

  private static RunResult runWithAdmission(RunConfig config) {
    AdmissionRun admission =
        new AdmissionRun(config.seed(), config.faults(), AdmissionRun.CAPACITY);
    return new TasksRun(config).run().and(admission::violation);
  }

  RunResult run() {
    return harness.run(this::execute);
  }

  private Optional<String> execute() {
    Optional<String> unhealed =
        harness
            .grow()
            .or(harness::addClients)
            .or(this::createQueue)
            .or(this::setRetryPolicy)
            .or(this::workUnderFaults)
            .or(() -> harness.within(MAX_HEALING, this::unfinished))
            .or(() -> random.chance(IS_FLOODED) ? flood() : Optional.empty())
            .or(() -> random.chance(HAS_BACKLOG) ? backlog() : Optional.empty());
    if (config.faults().isEmpty() && context.measured().count(TaskChecker.OVERLAPPING) > 0) {
      context.fail("two attempts of one task ran at the same time, although no fault was injected");
    }
    int max = limits.running().map(each -> each * partitions).orElse(Integer.MAX_VALUE);
    if (config.faults().isEmpty() && checker.maxConcurrency() > max) {
      context.fail(checker.maxConcurrency() + " tasks ran concurrently, but the limit is " + max);
    }
    return unhealed;
  }

  private Tasks anyQueues() {
    return ring.anyAwakeNode().layer(Tasks.class);
  }

  private Optional<String> createQueue() {
    if (!random.chance(IS_PARTITIONED)) {
      return Optional.empty();
    }
    partitions = random.between(2, MAX_PARTITIONS);
    return untilAcknowledged(
        "the queue was not created", done -> anyQueues().create(QUEUE, partitions, done));
  }

  private Optional<String> setRetryPolicy() {
    if (!random.chance(HAS_POLICY)) {
      return Optional.empty();
    }
    checker.retries.queuePolicy = RetryChecker.drawPolicy(random);
    return untilAcknowledged(
        "the simulation could not set the queue's retry policy",
        done -> anyQueues().retryPolicy(QUEUE, Optional.of(checker.retries.queuePolicy), done));
  }

  private Optional<String> untilAcknowledged(
      String failure, Consumer<Consumer<Result<Boolean>>> request) {
    List<Result<Boolean>> results = new ArrayList<>();
    return harness.within(
        MAX_HEALING,
        () -> {
          if (results.contains(Result.ok(true))) {
            return Optional.empty();
          }
          request.accept(results::add);
          return Optional.of(failure + ": " + results);
        });
  }

  private Optional<String> backlog() {
    return harness.unsettled(MAX_HEALING).or(() -> new BacklogCheck(context, ring).violation());
  }

  private Optional<String> workUnderFaults() {
    if (random.chance(HAS_LIMIT)) {
      limits = QueueLimits.NONE.withMaxRunning(random.between(LOWEST_LIMIT, HIGHEST_LIMIT));
    }
    context.every(POLL_INTERVAL, this::startWorkers);
    if (!config.faults().isEmpty() && random.chance(CLOCKS_ARE_SET)) {
      context.every(CLOCK_INTERVAL, this::setClocks);
    }
    ring.repeatUntilFaultsEnd(config.duration().dividedBy(config.get(TASKS)), this::addAndCall);
    harness.injectFaults();
    return harness.within(MAX_HEALING, harness::unhealed);
  }

  private Optional<String> flood() {
    return harness.unsettled(MAX_HEALING).or(() -> new TenantFloodCheck(context, ring).violation());
  }

  private void startWorkers() {
    workers.startMissing(QUEUE);
    if (!ring.awake().isEmpty()) {
      schedules.define(ring.anyAwakeNode());
      limit(ring.anyAwakeNode());
    }
  }

  /** Sets the limits, until all leaders have acknowledged them. */
  private void limit(StackNode node) {
    if (!isLimited && !limits.equals(QueueLimits.NONE)) {
      node.layer(Tasks.class).limit(QUEUE, limits, ifOk(this::limited));
    }
  }

  /** Restarts the concurrency count once the attempts from before the limit have ended. */
  private void limited(boolean isDone) {
    isLimited = isDone;
    simulation.at(TaskWorkers.MAX_LONG_RUN.plus(TaskWorkers.MAX_RUN), checker::resetMaxConcurrency);
  }

  /** Sets the time of day of random nodes, and corrects all clocks after the faults. */
  private void setClocks() {
    schedules.clockSet();
    for (SimulatedProcess<StackNode> process : ring.active()) {
      if (ring.haveFaultsEnded() || random.chance(IS_SET)) {
        Duration off = random.between(SOONEST, FARTHEST);
        Duration ahead = random.chance(0.5) ? off : off.negated();
        simulation.setTimeOfDay(
            process.self().id(), ring.haveFaultsEnded() ? Duration.ZERO : ahead);
      }
    }
  }

  private void addAndCall() {
    List<SimulatedProcess<StackNode>> awake = ring.awake();
    if (!awake.isEmpty()) {
      addAt(ring.anyAwakeNode());
      calls.call(random.pick(awake).runningNode());
    }
  }

  private void addAt(StackNode node) {
    TaskChecker.Added task = checker.add(options());
    node.layer(Tasks.class)
        .enqueue(
            QUEUE,
            Bytes.utf8(task.body),
            task.options,
            ifOk(
                enqueued -> {
                  checker.acknowledged(task, enqueued);
                  if (enqueued.isNew() && random.chance(IS_CANCELLED)) {
                    simulation.at(random.between(SOONEST, TaskWorkers.MAX_RUN), () -> cancel(task));
                  }
                }));
  }

  /**
   * Cancels only tasks without lanes and limits. A cancelled attempt runs until its node is
   * notified, and those checks would count it.
   */
  private void cancel(TaskChecker.Added task) {
    if (!ring.awake().isEmpty()
        && task.options.lane().isEmpty()
        && limits.equals(QueueLimits.NONE)) {
      task.mayBeCancelled = true;
      anyQueues()
          .cancel(
              QUEUE,
              task.id.orElseThrow(),
              result -> task.isCancelled = result.equals(Result.ok(true)));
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
      Duration later = random.between(SOONEST, MAX_DELAY);
      return options.at(Simulation.BEGIN.plusNanos(simulation.now()).plus(later));
    }
    return random.chance(IS_DELAYED) ? options.after(random.between(SOONEST, MAX_DELAY)) : options;
  }

  /** Polls the tasks without an outcome, and describes one if any remain. */
  private Optional<String> unfinished() {
    List<SimulatedProcess<StackNode>> awake = ring.awake();
    for (TaskChecker.Added task : checker.open()) {
      if (!awake.isEmpty()) {
        anyQueues()
            .find(
                QUEUE, task.id.orElseThrow(), ifOk(status -> checker.statusReceived(task, status)));
      }
    }
    List<TaskChecker.Added> open = checker.open();
    return open.isEmpty()
        ? awake.stream().findFirst().flatMap(process -> schedules.stopped(process.runningNode()))
        : Optional.of(
            open.size()
                + " tasks have no outcome, such as "
                + open.get(0).id.orElseThrow()
                + ": "
                + open.get(0).said);
  }
}
