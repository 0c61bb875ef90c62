package io.kringle.workloads.tasks;

import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.QueueLimits;
import io.kringle.TaskContext;
import io.kringle.TaskOptions;
import io.kringle.replication.ArcStatus;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Checks in a simulation that a queue with a backlog starts its tasks in order and fairly. The
 * check runs after the faults end, on a default queue with one slow worker. Tasks start in the
 * order of their acknowledgements, priorities get their weights, tenants take turns, and a rate
 * limit is reached but not exceeded.
 */
final class BacklogCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration MIN_RUN_TIME = Duration.ofMillis(20);
  private static final Duration MAX_RUN_TIME = Duration.ofMillis(200);
  private static final Duration RATE_PERIOD = Duration.ofSeconds(20);
  private static final int BACKLOG = 12;

  /** Two rounds of the weights 8 and 4, in which the tenants a and b of priority 1 alternate. */
  private static final String FAIR_ORDER = "00000000abab00000000aaaa";

  private final RingContext context;
  private final SeededRandom random;

  /** Whether a request failed, so that the contents of a queue are unknown. */
  private boolean isInconclusive;

  BacklogCheck(RingContext context) {
    this.context = context;
    random = context.random();
  }

  Optional<String> violation() {
    return order().or(this::fairness).or(this::rate).filter(found -> !isInconclusive);
  }

  private Optional<String> order() {
    List<String> added = new ArrayList<>();
    SlowWorker worker = new SlowWorker();
    for (int i = 0; i < 2 * BACKLOG; i++) {
      if (i == BACKLOG) {
        worker.start("order");
      }
      added.add(Integer.toString(i));
      add("order", Integer.toString(i), TaskOptions.DEFAULT, 1);
    }
    worker.await(added.size());
    return unless(worker.started.equals(added), "tasks started out of order: " + worker.started);
  }

  private Optional<String> fairness() {
    add("fairness", "a", TaskOptions.DEFAULT.tenant("a"), 6);
    add("fairness", "b", TaskOptions.DEFAULT.tenant("b"), 2);
    add("fairness", "0", TaskOptions.DEFAULT.priority(0), 16);
    List<Long> terms = terms(context.fleet());
    SlowWorker worker = new SlowWorker();
    worker.start("fairness");
    worker.await(FAIR_ORDER.length());
    String order = String.join("", worker.started);
    // A new leader restarts the round, and orders the tenants by their hashes.
    return unless(
        order.equals(FAIR_ORDER)
            || order.equals(FAIR_ORDER.replace("abab", "baba"))
            || !terms.equals(terms(context.fleet())),
        "priorities and tenants were served in the wrong order: " + order);
  }

  private Optional<String> rate() {
    int rate = random.between(2, BACKLOG);
    QueueLimits limits = QueueLimits.NONE.withRate(rate, RATE_PERIOD);
    call("rate", queue -> queue.limit(limits));
    add("rate", "task", TaskOptions.DEFAULT, 2 * rate + 1);
    SlowWorker worker = new SlowWorker();
    worker.start("rate");
    context.sleep(RATE_PERIOD.multipliedBy(9).dividedBy(10));
    int first = worker.started.size();
    context.sleep(RATE_PERIOD);
    int second = worker.started.size() - first;
    return unless(
        first == rate && second == rate,
        "the rate limit was not met exactly: %d and %d tasks started in two consecutive periods, instead of %d in each"
            .formatted(first, second, rate));
  }

  private static Optional<String> unless(boolean holds, String violation) {
    return holds ? Optional.empty() : Optional.of(violation);
  }

  /** Returns the terms of all replicas, which change with any leader. */
  static List<Long> terms(Fleet ring) {
    return ring.up().stream()
        .flatMap(process -> process.arcs().stream())
        .map(ArcStatus::term)
        .toList();
  }

  private void add(String queue, String body, TaskOptions options, int count) {
    for (int i = 0; i < count; i++) {
      call(queue, api -> api.enqueue(body, options));
    }
  }

  private void call(String queue, Function<KringleQueue<String>, KringleFuture<?>> request) {
    Application node = context.anyCaller().orElseThrow();
    isInconclusive |=
        context
            .ask(
                node,
                request
                    .apply(node.kringle().tasks().queue(queue, String.class))
                    .thenApply(any -> true))
            .isEmpty();
  }

  /** Runs one task at a time, and records the bodies of the tasks in the order of their starts. */
  private final class SlowWorker {
    final List<String> started = new ArrayList<>();
    private final Set<String> ids = new LinkedHashSet<>();
    private final Application node = context.anyCaller().orElseThrow();

    void start(String queue) {
      var _ = node.kringle().tasks().queue(queue, String.class).workAsync(this::perform, 1);
    }

    void await(int count) {
      context.runUntil(() -> started.size() >= count, TIMEOUT);
    }

    private CompletionStage<Optional<?>> perform(String body, TaskContext task) {
      if (ids.add(task.key())) {
        started.add(body);
      }
      CompletableFuture<Optional<?>> done = new CompletableFuture<>();
      node.after(random.between(MIN_RUN_TIME, MAX_RUN_TIME), () -> done.complete(Optional.empty()));
      return done;
    }
  }
}
