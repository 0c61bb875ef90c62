package io.kringle.workloads.tasks;

import io.kringle.KringleQueue;
import io.kringle.TaskContext;
import io.kringle.TaskOptions;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks in a simulation that one tenant's flood of tasks does not starve the tasks of others. The
 * check runs once the faults have ended. While one tenant floods a queue, the task of another
 * tenant must start within 15 dispatches per tenant. While a worker has a free slot, no due task
 * may wait longer than a leader change plus one second.
 */
final class TenantFloodCheck {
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

  private final RingContext context;
  private final SeededRandom random;
  private final Application origin;
  private final Application worker;

  /** The latest due time of each acknowledged task, by id. */
  private final Map<String, Long> due = new HashMap<>();

  private final Map<String, Long> begun = new HashMap<>();

  private int dispatched;
  private int beforeSmall;
  private int unanswered;

  TenantFloodCheck(RingContext context) {
    this.context = context;
    random = context.random();
    origin = context.anyCaller().orElseThrow();
    worker = context.anyCaller().orElseThrow();
  }

  private static KringleQueue<String> queue(Application node) {
    return node.kringle().tasks().queue(QUEUE, String.class);
  }

  Optional<String> violation() {
    add(TASKS, "large", Duration.ZERO);
    add(1, SMALL, Duration.ZERO);
    List<Long> terms = BacklogCheck.terms(context.fleet());
    due.replaceAll((id, before) -> context.now());
    var unusedWorker = queue(worker).work(this::perform, TASKS);
    for (int i = 0; i < TIMERS; i++) {
      add(1, "large", random.between(Duration.ofMillis(1), MAX_DELAY));
    }
    context.runUntil(() -> begun.size() >= due.size(), TIMEOUT);
    // A new leader restarts the round.
    if (beforeSmall > BOUND && terms.equals(BacklogCheck.terms(context.fleet()))) {
      return Optional.of(
          "tenants were served unfairly: one tenant's only task had to wait for "
              + beforeSmall
              + " tasks of another tenant");
    }
    long late =
        due.entrySet().stream()
            .mapToLong(task -> begun.getOrDefault(task.getKey(), context.now()) - task.getValue())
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
      context.onOutcome(
          queue(origin).enqueue(tenant, options),
          task -> {
            unanswered--;
            due.put(task.id(), context.now() + delay.toNanos());
          },
          failure -> unanswered--);
    }
    context.runUntil(() -> unanswered == 0, TIMEOUT);
  }

  private void perform(String tenant, TaskContext task) {
    begun.putIfAbsent(task.key(), context.now());
    int before = dispatched++;
    if (tenant.equals(SMALL)) {
      beforeSmall = before;
    }
  }
}
