package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that work on a queue, some of them several times, with more tasks than they have room. */
final class WorkersTest {
  private static final Duration TAKES = Duration.ofSeconds(3);

  private final QueueFixture fixture = new QueueFixture(5, 4);
  private int running;
  private int max;

  /** Takes a while for each task, and counts how many it has at a time. */
  private TaskPerformer slow(Cluster.Node node) {
    return new TaskPerformer() {
      @Override
      public void perform(Run run, Consumer<Outcome> done) {
        fixture.runs.add(run);
        max = Math.max(max, ++running);
        node.world.after(
            TAKES,
            () -> {
              running--;
              done.accept(new Outcome.Done(Optional.empty()));
            });
      }

      @Override
      public void revoked(Run run) {
        fixture.revoked.add(run);
      }
    };
  }

  private List<EnqueuedTask> enqueue(int count, TaskOptions options) {
    List<EnqueuedTask> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tasks.add(fixture.enqueue("task " + i, options));
    }
    return tasks;
  }

  /** The timeout of the tasks counts from when they begin. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4, 9})
  void workerRespectsItsConcurrencyLimit(int concurrency) {
    fixture.node(1).work(concurrency, slow(fixture.node(1)));
    fixture.cluster.run(Duration.ofSeconds(2));
    List<EnqueuedTask> tasks = enqueue(20, TaskOptions.DEFAULT.timeout("4s").maxAttempts(1));
    fixture.cluster.run(TAKES.multipliedBy(20 / concurrency + 2).plusSeconds(10));
    assertThat(max).isEqualTo(concurrency);
    assertThat(fixture.runs).hasSize(20);
    assertThat(tasks)
        .allMatch(task -> fixture.find(task.id()).state() == TaskState.DONE)
        .allMatch(task -> fixture.find(task.id()).attempt() == 1);
  }

  /** What one node has no room for, another one with room gets soon. */
  @Test
  void tasksGoToFreeWorkerInsteadOfWaitingAtBusyOne() {
    fixture.node(1).work(1, slow(fixture.node(1)));
    enqueue(9, TaskOptions.DEFAULT);
    fixture.cluster.run(Duration.ofMillis(500));
    fixture.node(2).work(8, slow(fixture.node(2)));
    fixture.cluster.run(Duration.ofSeconds(1));
    assertThat(running).isEqualTo(9);
  }

  @Test
  void secondWorkerOnSameNodeDoesNotRevokeRunningTasks() {
    fixture.node(1).work(1, slow(fixture.node(1)));
    fixture.node(1).work(1, slow(fixture.node(1)));
    enqueue(10, TaskOptions.DEFAULT);
    fixture.cluster.run(TAKES.multipliedBy(6));
    assertThat(fixture.runs).hasSize(10).allMatch(run -> run.attempt() == 1);
    assertThat(fixture.revoked).isEmpty();
  }

  @Test
  void tasksOfRestartedNodeAreReassignedImmediately() {
    fixture.work(1, 2, run -> Optional.empty());
    fixture.enqueue("a", TaskOptions.DEFAULT);
    fixture.awaitRuns(1);
    fixture.node(1).kill();
    fixture.node(1).start();
    long started = fixture.cluster.simulation.now();
    fixture.work(1, 2, QueueFixture::succeed);
    fixture.awaitRuns(2);
    assertThat(Duration.ofNanos(fixture.cluster.simulation.now() - started))
        .isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void queueWithBusyWorkerIsNotReportedAsHavingNoWorkers() {
    fixture.node(1).work(1, slow(fixture.node(1)));
    List<EnqueuedTask> tasks = enqueue(20, TaskOptions.DEFAULT);
    fixture.cluster.run(Duration.ofSeconds(20));
    assertThat(tasks)
        .map(task -> fixture.find(task.id()).reason())
        .noneMatch(reason -> reason.contains("no workers"));
  }

  @Test
  void workerSupportsConcurrencyOfTenThousand() {
    fixture.work(1, 10_000, QueueFixture::succeed);
    enqueue(50, TaskOptions.DEFAULT);
    fixture.cluster.run(Duration.ofSeconds(5));
    assertThat(fixture.runs).hasSize(50);
  }

  @Test
  void aCancelledAttemptIsCounted() {
    fixture.work(1, 2, run -> Optional.empty());
    EnqueuedTask task = fixture.enqueue("a", TaskOptions.DEFAULT);
    fixture.awaitRuns(1);
    assertThat(fixture.cancel(task.id())).isTrue();
    assertThat(fixture.find(task.id()).attempt()).isEqualTo(1);
  }
}
