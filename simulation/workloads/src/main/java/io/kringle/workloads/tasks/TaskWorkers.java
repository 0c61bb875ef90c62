package io.kringle.workloads.tasks;

import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.protocol.Tasks;
import io.kringle.testkit.history.Operation.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs the tasks of a simulated queue on every node. Until the faults end, some attempts fail, hang
 * or are returned.
 */
final class TaskWorkers {
  /** Tasks with this timeout run for longer, and send heartbeats. */
  static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

  static final Duration MAX_RUN = Duration.ofMillis(800);
  static final Duration MAX_LONG_RUN = Duration.ofSeconds(3);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(200);
  private static final int MAX_CONCURRENCY = 6;
  private static final double FAILS = 0.2;
  private static final double IS_RETURNED = 0.05;
  private static final double IS_FORGOTTEN = 0.02;
  private static final Duration SOONEST = Duration.ofMillis(1);

  private final RunContext context;
  private final SeededRandom random;
  private final SimulatedCluster<StackNode> ring;
  private final TaskChecker checker;
  private final ScheduleChecker schedules;
  private final IdempotencyChecker calls;
  private final boolean isFaultless;
  private final Set<StackNode> working = new HashSet<>();
  private final Set<Long> revoked = new HashSet<>();

  TaskWorkers(
      RunContext context,
      SimulatedCluster<StackNode> ring,
      TaskChecker checker,
      ScheduleChecker schedules,
      IdempotencyChecker calls,
      boolean isFaultless) {
    this.context = context;
    this.random = context.random();
    this.ring = ring;
    this.checker = checker;
    this.schedules = schedules;
    this.calls = calls;
    this.isFaultless = isFaultless;
  }

  /** Starts a worker on each member and client that has none since its last start. */
  void startMissing(String queue) {
    List<SimulatedProcess<StackNode>> hosts = new ArrayList<>(ring.active());
    ring.clients().stream().filter(SimulatedProcess::isActive).forEach(hosts::add);
    for (SimulatedProcess<StackNode> process : hosts) {
      StackNode node = process.runningNode();
      if (working.add(node)) {
        node.layer(Tasks.class)
            .work(queue, random.between(1, MAX_CONCURRENCY), new Worker(process, node));
      }
    }
  }

  /** Runs tasks on one node instance. */
  private final class Worker implements TaskPerformer {
    private final SimulatedProcess<StackNode> process;
    private final StackNode instance;

    /** By token, the time of the latest heartbeat. */
    private final Map<Long, Long> heartbeats = new HashMap<>();

    private final Set<Long> beating = new HashSet<>();

    Worker(SimulatedProcess<StackNode> process, StackNode instance) {
      this.process = process;
      this.instance = instance;
    }

    private boolean isAlive() {
      return process.runs(instance);
    }

    @Override
    public void perform(Run run, Consumer<Outcome> done) {
      if (ScheduleChecker.isOfSchedule(run)) {
        schedules.begin(run);
        context.after(
            SOONEST,
            () ->
                instance.after(
                    Duration.ZERO, () -> done.accept(new Outcome.Done(Optional.empty()))));
        return;
      }
      TaskChecker.Attempt attempt =
          checker.begin(run, () -> isAlive() && !revoked.contains(run.token()));
      calls.affect(instance, run);
      if (schedules.areClocksRight()) {
        checker.checkTime(run);
      }
      boolean isLong = run.timeout().equals(SHORT_TIMEOUT);
      if (isLong) {
        beating.add(run.token());
        heartbeat(run);
      }
      boolean isForgotten = !ring.haveFaultsEnded() && random.chance(IS_FORGOTTEN);
      context.after(
          random.between(SOONEST, isLong ? MAX_LONG_RUN : MAX_RUN),
          () -> {
            beating.remove(run.token());
            if (isAlive() && !isForgotten) {
              checker.end(attempt, outcome());
              instance.after(Duration.ZERO, () -> done.accept(attempt.outcome.orElseThrow()));
            }
          });
    }

    private void heartbeat(Run run) {
      if (beating.contains(run.token())) {
        heartbeats.put(run.token(), context.now());
        instance.after(HEARTBEAT_INTERVAL, () -> heartbeat(run));
      }
    }

    @Override
    public Optional<Duration> sinceHeartbeat(Run run) {
      return Optional.ofNullable(heartbeats.get(run.token()))
          .map(last -> Duration.ofNanos(context.now() - last));
    }

    private Outcome outcome() {
      if (!ring.haveFaultsEnded() && random.chance(IS_RETURNED)) {
        return new Outcome.Returned();
      }
      return !ring.haveFaultsEnded() && random.chance(FAILS)
          ? RetryChecker.drawFailure(random)
          : new Outcome.Done(Optional.empty());
    }

    @Override
    public void revoked(Run run) {
      if (beating.remove(run.token()) && isFaultless) {
        checker.interruptedDespiteHeartbeats(run);
      }
      checker.retries.discard(run.token());
      revoked.add(run.token());
      checker.over(run);
    }
  }
}
