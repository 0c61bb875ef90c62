package io.kringle.workloads.tasks;

import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.TaskContext;
import io.kringle.UnfinishedException;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Runs the tasks of a simulated queue on every node. Until the faults end, some attempts fail, hang
 * or are returned.
 */
record TaskWorkers(
    RingContext context,
    TaskChecker checker,
    ScheduleChecker schedules,
    IdempotencyChecker effects) {
  /** Tasks with this timeout run for longer, and send heartbeats. */
  static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

  static final Duration MAX_RUN = Duration.ofMillis(800);
  static final Duration MAX_LONG_RUN = Duration.ofSeconds(3);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(200);
  private static final int MAX_CONCURRENCY = 6;
  private static final double FAILS = 0.2;

  /** The share of the final failures that consist in a result that cannot be kept. */
  private static final double IS_TOO_LARGE = 0.5;

  private static final double IS_RETURNED = 0.05;
  private static final double IS_FORGOTTEN = 0.02;
  private static final Duration SOONEST = Duration.ofMillis(1);

  void start(Application node, String queue) {
    var _ =
        node.kringle()
            .tasks()
            .queue(queue, String.class)
            .workAsync(
                (body, task) -> perform(node, TaskRun.of(body, task), task),
                context.random().between(1, MAX_CONCURRENCY));
  }

  private CompletionStage<Optional<?>> perform(Application node, TaskRun run, TaskContext task) {
    CompletableFuture<Optional<?>> done = new CompletableFuture<>();
    if (ScheduleChecker.isOfSchedule(run)) {
      schedules.begin(run);
      node.after(SOONEST, () -> done.complete(Optional.empty()));
      return done;
    }
    DerivedHeaders.check(context, run.body(), task.headers());
    TaskChecker.Attempt attempt = checker.begin(run, () -> node.isRunning() && !done.isCancelled());
    // One task in ten has a side effect, which must happen once.
    if (run.body().endsWith("0")) {
      effects.call(node, "effects", "the effect of " + task.queue() + "/" + run.id(), () -> {});
    }
    if (context.areClocksRight()) {
      checker.checkTime(run);
    }
    boolean isLong = task.timeout().equals(SHORT_TIMEOUT);
    CompletableFuture<Boolean> worked = new CompletableFuture<>();
    if (isLong) {
      heartbeat(node, task, () -> worked.isDone() || done.isDone());
    }
    boolean isForgotten = !context.haveFaultsEnded() && context.random().chance(IS_FORGOTTEN);
    node.after(
        context.random().between(SOONEST, isLong ? MAX_LONG_RUN : MAX_RUN),
        () -> {
          worked.complete(true);
          if (!isForgotten) {
            end(attempt, done);
          }
        });
    var _ =
        done.whenComplete((result, failure) -> {
          if (done.isCancelled()) {
            revoked(node, attempt, isLong && !worked.isDone());
          }
        });
    return done;
  }

  private static void heartbeat(Application node, TaskContext task, BooleanSupplier isOver) {
    if (!isOver.getAsBoolean() && task.heartbeat()) {
      node.after(HEARTBEAT_INTERVAL, () -> heartbeat(node, task, isOver));
    }
  }

  private void end(TaskChecker.Attempt attempt, CompletableFuture<Optional<?>> done) {
    if (done.isCancelled()) {
      return;
    }
    if (!context.haveFaultsEnded() && context.random().chance(IS_RETURNED)) {
      checker.end(attempt, TaskChecker.Outcome.RETURNED);
      done.completeExceptionally(UnfinishedException.notStarted("not now"));
    } else if (!context.haveFaultsEnded() && context.random().chance(FAILS)) {
      RuntimeException failure = RetryChecker.drawFailure(context.random());
      checker.end(attempt, TaskChecker.Outcome.FAILED);
      checker.retries.failed(attempt.run, failure, context.now());
      if (failure instanceof NonRetryableException && context.random().chance(IS_TOO_LARGE)) {
        done.complete(Optional.of(new byte[KringleQueue.MAX_RESULT_BYTES + 1]));
      } else {
        done.completeExceptionally(failure);
      }
    } else {
      checker.end(attempt, TaskChecker.Outcome.DONE);
      String result = TaskChecker.result(attempt.run.body(), attempt.run.attempt());
      done.complete(Optional.of(result.getBytes(StandardCharsets.UTF_8)));
    }
  }

  private void revoked(
      Application node, TaskChecker.Attempt attempt, boolean wasSendingHeartbeats) {
    if (wasSendingHeartbeats && context.isUndisturbed()) {
      checker.interruptedDespiteHeartbeats(attempt.run);
    }
    checker.retries.discard(attempt.run);
    // A graceful stop hands a task back, and uses up no attempt.
    if (node.machine().isLeaving()) {
      checker.end(attempt, TaskChecker.Outcome.RETURNED);
    } else {
      checker.over(attempt);
    }
  }
}
