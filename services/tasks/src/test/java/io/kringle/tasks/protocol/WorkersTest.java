package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.tasks.TaskQueues;
import io.kringle.tasks.TaskQueues.Outcome;
import io.kringle.tasks.TaskQueues.Run;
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

  private final QueueFixture story = new QueueFixture(5, 4);
  private int running;
  private int max;

  /** Takes a while for each task, and counts how many it has at a time. */
  private TaskQueues.Performer slow(Cluster.Node node) {
    return new TaskQueues.Performer() {
      @Override
      public void perform(Run run, Consumer<Outcome> done) {
        story.runs.add(run);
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
        story.revoked.add(run);
      }
    };
  }

  private List<EnqueuedTask> enqueue(int count, TaskOptions options) {
    List<EnqueuedTask> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tasks.add(story.enqueue("task " + i, options));
    }
    return tasks;
  }

  /** The timeout of the tasks counts from when they begin. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4, 9})
  void aNodeRunsNoMoreAtATimeThanItWants(int concurrency) {
    story.node(1).work(concurrency, slow(story.node(1)));
    story.cluster.run(Duration.ofSeconds(2));
    List<EnqueuedTask> tasks = enqueue(20, TaskOptions.DEFAULT.timeout("4s").maxAttempts(1));
    story.cluster.run(TAKES.multipliedBy(20 / concurrency + 2).plusSeconds(10));
    assertThat(max).isEqualTo(concurrency);
    assertThat(story.runs).hasSize(20);
    assertThat(tasks)
        .allMatch(task -> story.find(task.id()).state() == TaskState.DONE)
        .allMatch(task -> story.find(task.id()).attempt() == 1);
  }

  /** What one node has no room for, another one with room gets soon. */
  @Test
  void tasksDoNotWaitAtANodeWithoutRoom() {
    story.node(1).work(1, slow(story.node(1)));
    enqueue(9, TaskOptions.DEFAULT);
    story.cluster.run(Duration.ofMillis(500));
    story.node(2).work(8, slow(story.node(2)));
    story.cluster.run(Duration.ofSeconds(1));
    assertThat(running).isEqualTo(9);
  }

  @Test
  void aNodeThatWorksTwiceOnAQueueIsNotTakenForANewOne() {
    story.node(1).work(1, slow(story.node(1)));
    story.node(1).work(1, slow(story.node(1)));
    enqueue(10, TaskOptions.DEFAULT);
    story.cluster.run(TAKES.multipliedBy(6));
    assertThat(story.runs).hasSize(10).allMatch(run -> run.attempt() == 1);
    assertThat(story.revoked).isEmpty();
  }

  @Test
  void whatANodeRanBeforeItStartedAgainIsFreeAtOnce() {
    story.work(1, 2, run -> Optional.empty());
    story.enqueue("a", TaskOptions.DEFAULT);
    story.awaitRuns(1);
    story.node(1).kill();
    story.node(1).start();
    long started = story.cluster.simulation.now();
    story.work(1, 2, QueueFixture::succeed);
    story.awaitRuns(2);
    assertThat(Duration.ofNanos(story.cluster.simulation.now() - started))
        .isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void aNodeWithoutRoomIsKnownToWork() {
    story.node(1).work(1, slow(story.node(1)));
    List<EnqueuedTask> tasks = enqueue(20, TaskOptions.DEFAULT);
    story.cluster.run(Duration.ofSeconds(20));
    assertThat(tasks)
        .map(task -> story.find(task.id()).reason())
        .noneMatch(reason -> reason.contains("no node works"));
  }

  @Test
  void aNodeMayHaveRoomForThousands() {
    story.work(1, 10_000, QueueFixture::succeed);
    enqueue(50, TaskOptions.DEFAULT);
    story.cluster.run(Duration.ofSeconds(5));
    assertThat(story.runs).hasSize(50);
  }

  @Test
  void aCancelledAttemptIsCounted() {
    story.work(1, 2, run -> Optional.empty());
    EnqueuedTask task = story.enqueue("a", TaskOptions.DEFAULT);
    story.awaitRuns(1);
    assertThat(story.cancel(task.id())).isTrue();
    assertThat(story.find(task.id()).attempt()).isEqualTo(1);
  }
}
