package io.kringle.workloads.tasks;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.stack.StackNode;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.tasks.protocol.Tasks;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks in a simulation that one tenant's flood of tasks does not starve the tasks of others. The
 * check runs once the faults have ended. While one tenant floods a queue, the task of another
 * tenant must start within 15 dispatches per tenant. While a worker has a free slot, no due task
 * may wait longer than a leader change plus one second.
 */
final class TenantFloodCheck implements TaskPerformer {
  private static final String QUEUE = "flood";
  private static final String SMALL = "small";

  /** Exceeds {@link #BOUND}. */
  private static final int TASKS = 320;

  private static final int TIMERS = 8;

  /** The bound for two tenants. */
  private static final int BOUND = 15 * 2;

  private static final int LAST_PRIORITY = 3;
  private static final Duration LATEST = Duration.ofMillis(1_700);
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final Simulation simulation;
  private final SeededRandom random;
  private final SimulatedCluster<StackNode> ring;
  private final StackNode origin;
  private final StackNode worker;

  /** The latest due time of each acknowledged task, by id. */
  private final Map<String, Long> due = new HashMap<>();

  private final Map<String, Long> begun = new HashMap<>();

  private int dispatched;
  private int beforeSmall;
  private int unanswered;

  TenantFloodCheck(RunContext context, SimulatedCluster<StackNode> ring) {
    this.simulation = context.simulation();
    this.random = context.random();
    this.ring = ring;
    this.origin = ring.anyAwakeNode();
    this.worker = ring.anyAwakeNode();
  }

  Optional<String> violation() {
    add(TASKS, "large", Duration.ZERO);
    add(1, SMALL, Duration.ZERO);
    List<Long> terms = BacklogCheck.terms(ring);
    due.replaceAll((id, before) -> simulation.now());
    worker.layer(Tasks.class).work(QUEUE, TASKS, this);
    for (int i = 0; i < TIMERS; i++) {
      add(1, "large", random.between(Duration.ofMillis(1), MAX_DELAY));
    }
    simulation.runUntil(() -> begun.size() >= due.size(), TIMEOUT);
    // A new leader restarts the round.
    if (beforeSmall > BOUND && terms.equals(BacklogCheck.terms(ring))) {
      return Optional.of(
          "tenants were served unfairly: one tenant's only task had to wait for "
              + beforeSmall
              + " tasks of another tenant");
    }
    long late =
        due.entrySet().stream()
            .mapToLong(
                task -> begun.getOrDefault(task.getKey(), simulation.now()) - task.getValue())
            .max()
            .orElseThrow();
    return late > LATEST.toNanos()
        ? Optional.of(
            "a task waited %d ms although a worker was idle"
                .formatted(Duration.ofNanos(late).toMillis()))
        : Optional.empty();
  }

  private void add(int count, String tenant, Duration delay) {
    TaskOptions options =
        TaskOptions.DEFAULT.tenant(tenant).priority(random.between(0, LAST_PRIORITY)).after(delay);
    unanswered += count;
    for (int i = 0; i < count; i++) {
      origin
          .layer(Tasks.class)
          .enqueue(QUEUE, Bytes.utf8(tenant), options, result -> added(result, delay));
    }
    simulation.runUntil(() -> unanswered == 0, TIMEOUT);
  }

  private void added(Result<EnqueuedTask> result, Duration delay) {
    unanswered--;
    if (result instanceof Result.Ok<EnqueuedTask> ok) {
      due.put(ok.value().id(), simulation.now() + delay.toNanos());
    }
  }

  @Override
  public void perform(Run run, Consumer<Outcome> done) {
    begun.putIfAbsent(run.id(), simulation.now());
    int before = dispatched++;
    if (run.body().toUtf8().equals(SMALL)) {
      beforeSmall = before;
    }
    worker.after(Duration.ZERO, () -> done.accept(new Outcome.Done(Optional.empty())));
  }

  @Override
  public void revoked(Run run) {}
}
