package io.kringle.workloads.tasks;

import static java.util.Objects.requireNonNull;

import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Fills a simulated queue with tasks that fail for good, as in an outage of a mail server. Checks
 * that every acknowledged task stays dead, that the queue refuses new tasks at its quota and only
 * then, and that a retry after the outage completes them all.
 */
final class DeadTaskChecker {
  static final Figure REFUSED =
      Figure.total("at_quota", "tasks that a quota of dead tasks refused");

  private static final String QUEUE = "doomed";

  private final RingContext context;
  private final int quota;

  /** By the body of the task. */
  private final Map<String, Accepted> accepted = new LinkedHashMap<>();

  private final Set<String> refused = new HashSet<>();
  private int submitted;
  private boolean isRepaired;

  private record Accepted(String id, long nanos) {}

  DeadTaskChecker(RingContext context, int quota) {
    this.context = context;
    this.quota = quota;
  }

  private static KringleQueue<String> queue(Application node) {
    return node.kringle().tasks().queue(QUEUE, String.class);
  }

  void start(Application node) {
    var _ = queue(node).workAsync((body, task) -> perform(body), KringleQueue.DEFAULT_CONCURRENCY);
  }

  private CompletionStage<Optional<?>> perform(String body) {
    if (refused.contains(body)) {
      context.fail(body + " ran, although its queue had refused it");
    }
    return isRepaired
        ? CompletableFuture.completedFuture(Optional.of(body.getBytes(StandardCharsets.UTF_8)))
        : CompletableFuture.failedFuture(new NonRetryableException("the mail server is down"));
  }

  void enqueue(Application node) {
    String body = "doomed task " + submitted++;
    context.follow(
        node,
        "an enqueue",
        queue(node).enqueue(body),
        task -> accepted.put(body, new Accepted(task.id(), context.now())),
        failure -> failed(body, failure));
  }

  private void failed(String body, KringleException failure) {
    if (failure.kind() == KringleException.Kind.OVERLOADED
        && String.valueOf(failure.getMessage()).contains("tasks.max-dead")) {
      context.count(REFUSED);
      refused.add(body);
      if (submitted - refused.size() < quota) {
        context.fail(body + " was refused, although its queue is below its quota of dead tasks");
      }
    }
  }

  /** Expects only the tasks in a backup that began at this time. */
  void restoredFrom(long backupNanos) {
    accepted.values().removeIf(task -> task.nanos() >= backupNanos);
  }

  void audit() {
    awaitAll(TaskState.DEAD);
    if (accepted.size() >= quota) {
      Application node = context.anyCaller().orElseThrow();
      if (context.ask(node, queue(node).enqueue("one too many")).isPresent()) {
        context.fail("a queue accepted a task beyond its quota of dead tasks");
      }
    }
    isRepaired = true;
    context.insist("the retry of the dead tasks", node -> queue(node).retryDead());
    awaitAll(TaskState.DONE);
  }

  /** Waits until each acknowledged task has been seen in a state. */
  private void awaitAll(TaskState state) {
    Set<String> seen = new HashSet<>();
    context.complete(node -> {
      List<String> open = accepted.keySet().stream().filter(body -> !seen.contains(body)).toList();
      for (String body : open) {
        context.onSuccess(
            queue(node).find(requireNonNull(accepted.get(body)).id()),
            status -> {
              if (!seen.contains(body) && isIn(state, body, status)) {
                seen.add(body);
              }
            });
      }
      return open.stream().findFirst().map(body -> body + " does not become " + state);
    });
  }

  private boolean isIn(TaskState state, String body, Optional<TaskStatus> status) {
    if (status.isEmpty()) {
      context.count(TaskChecker.LOST);
      context.fail(body + " has vanished, although nobody removed it");
    } else if (status.get().state() == TaskState.DONE
        && !status.get().result().equals(Optional.of(body))) {
      context.fail(body + " is done, but has the result " + status.get().result());
    }
    return status.filter(found -> found.state() == state).isPresent();
  }
}
