package io.kringle.workloads.tasks;

import io.kringle.KringleQueue;
import io.kringle.TaskContext;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Uses two queues in a lifecycle simulation. Every node works on one of them. The other gets its
 * worker only at the end, so that its tasks wait through all procedures.
 */
public final class TasksActivity implements Driver {
  private static final Figure FIGURE = Figure.total("tasks", "acknowledged tasks");
  private static final String BUSY = "busy";
  private static final String PARKED = "parked";
  private static final int CONCURRENCY = 16;
  private static final Duration MIN_WORK = Duration.ofMillis(1);
  private static final Duration MAX_WORK = Duration.ofSeconds(3);

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER = new Provider(FIGURE, TasksActivity::new);

  private final RingContext context;
  private final TaskChecker checker;
  private final Set<String> parked = new HashSet<>();
  private final Set<Application> unparking = new HashSet<>();
  private long attempts;

  private TasksActivity(RingContext context) {
    this.context = context;
    checker = new TaskChecker(context);
  }

  private static KringleQueue<String> queue(Application node, String name) {
    return node.kringle().tasks().queue(name, String.class);
  }

  @Override
  public void start(Application node) {
    work(node, BUSY);
  }

  private void work(Application node, String queue) {
    var unused = queue(node, queue).workAsync((body, task) -> run(node, body, task), CONCURRENCY);
  }

  private CompletionStage<Optional<?>> run(Application node, String body, TaskContext task) {
    Run run =
        new Run(
            task.queue(),
            task.key(),
            ++attempts,
            Bytes.utf8(body),
            task.attempt(),
            task.maxAttempts(),
            0,
            task.timeout());
    TaskChecker.Attempt attempt = checker.begin(run, node::isRunning);
    CompletableFuture<Optional<?>> done = new CompletableFuture<>();
    var unused =
        node.kringle()
            .clock()
            .after(
                context.random().between(MIN_WORK, MAX_WORK),
                () -> {
                  checker.end(attempt, new Outcome.Done(Optional.empty()));
                  done.complete(Optional.empty());
                });
    return done;
  }

  @Override
  public void act(Application node) {
    TaskChecker.Added task = checker.add(TaskOptions.DEFAULT);
    if (context.random().chance(0.3)) {
      parked.add(task.body);
    }
    context.onSuccess(
        queueOf(node, task).enqueue(task.body, task.options),
        enqueued -> {
          checker.acknowledged(task, enqueued);
          context.count(FIGURE);
        });
  }

  private KringleQueue<String> queueOf(Application node, TaskChecker.Added task) {
    return queue(node, parked.contains(task.body) ? PARKED : BUSY);
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    checker.restoredFrom(backupNanos);
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    if (unparking.add(node)) {
      work(node, PARKED);
    }
    List<TaskChecker.Added> open = checker.open();
    for (TaskChecker.Added task : open) {
      context.onSuccess(
          queueOf(node, task).find(task.id.orElseThrow()),
          status -> checker.statusReceived(task, status));
    }
    return open.stream()
        .findFirst()
        .map(
            task ->
                "%d acknowledged tasks have no outcome, such as '%s' %s"
                    .formatted(open.size(), task.body, task.said));
  }
}
