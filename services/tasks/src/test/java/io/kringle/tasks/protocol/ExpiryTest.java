package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.common.Failure;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks that have to begin in time, and what else wants their unique keys. */
@Tag("long")
final class ExpiryTest {
  private static final TaskOptions SOON = TaskOptions.DEFAULT.expireAfter("1s");

  private final QueueFixture fixture = new QueueFixture(11, 4);

  private void pass(int seconds) {
    fixture.cluster.run(Duration.ofSeconds(seconds));
  }

  /** More than can be decided together; and at first nothing can be decided at all. */
  @Test
  void thousandsOfTasksExpireOnceWritesSucceedAgain() {
    List<Cluster.Answer<EnqueuedTask>> tasks = new ArrayList<>();
    for (int i = 0; i < 6_000; i++) {
      tasks.add(fixture.node(i % 4).enqueue("late", SOON));
    }
    pass(3);
    fixture.cluster.collections.refusals = 1;
    fixture.work(1, 4, QueueFixture::succeed);
    pass(3);
    fixture.cluster.collections.refusals = 0;
    EnqueuedTask good = fixture.enqueue("good", TaskOptions.DEFAULT);
    pass(5);
    assertThat(fixture.runs).extracting(Run::id).containsExactly(good.id());
    assertThat(fixture.find(tasks.get(0).value().id()).state()).isEqualTo(TaskState.EXPIRED);
  }

  /** There was no worker to find out that it is too late. */
  @Test
  void expiredTaskReleasesItsUniqueKey() {
    EnqueuedTask late = fixture.enqueue("a", SOON.unique("k"));
    EnqueuedTask behind = fixture.enqueue("b", SOON.unique("k").lane("l"));
    pass(2);
    assertThat(fixture.find(late.id()).state()).isEqualTo(TaskState.EXPIRED);
    EnqueuedTask next = fixture.enqueue("c", TaskOptions.DEFAULT.unique("k"));
    EnqueuedTask ofLane = fixture.enqueue("d", TaskOptions.DEFAULT.unique("k").lane("l"));
    assertThat(List.of(next, ofLane)).allMatch(EnqueuedTask::isNew);
    fixture.work(1, 4, QueueFixture::succeed);
    pass(2);
    assertThat(fixture.runs).extracting(Run::id).containsExactlyInAnyOrder(next.id(), ofLane.id());
    assertThat(List.of(late, behind))
        .allMatch(task -> fixture.find(task.id()).state() == TaskState.EXPIRED);
  }

  @Test
  void retryingDeadTaskRestartsItsExpiry() {
    fixture.work(1, 2, QueueFixture::fail);
    EnqueuedTask task = fixture.enqueue("a", SOON.maxAttempts(1));
    fixture.awaitRuns(1);
    pass(10);
    assertThat(fixture.retry(task.id())).isTrue();
    pass(2);
    assertThat(fixture.runs).hasSize(2);
    assertThat(fixture.find(task.id()).state()).isEqualTo(TaskState.DEAD);
  }

  @Test
  void deadTaskCannotBeRetriedWhileItsUniqueKeyIsTaken() {
    fixture.work(
        1, 2, run -> QueueFixture.fail(run).filter(any -> run.body().toUtf8().equals("a")));
    EnqueuedTask dead = fixture.enqueue("a", TaskOptions.DEFAULT.unique("k").maxAttempts(1));
    pass(2);
    EnqueuedTask other = fixture.enqueue("b", TaskOptions.DEFAULT.unique("k"));
    Cluster.Node node = fixture.node(0);
    Cluster.Answer<Boolean> retry =
        node.call(done -> node.tasks.retry(Cluster.QUEUE, dead.id(), done));
    pass(1);
    assertThat(retry.result().fold(isSo -> "", Failure::message))
        .isEqualTo("task " + other.id() + " now has the same unique key");
    assertThat(fixture.cancel(other.id())).isTrue();
    assertThat(fixture.retry(dead.id())).isTrue();
    assertThat(fixture.enqueue("a", TaskOptions.DEFAULT.unique("k")).isNew()).isFalse();
  }

  @Test
  void taskScheduledFarInPastExpiresWithoutRunning() {
    fixture.work(1, 2, QueueFixture::succeed);
    EnqueuedTask task = fixture.enqueue("a", SOON.at(Simulation.BEGIN.minusSeconds(60)));
    pass(2);
    assertThat(fixture.runs).isEmpty();
    assertThat(fixture.find(task.id()).state()).isEqualTo(TaskState.EXPIRED);
  }

  @Test
  void clockSetBackDoesNotExpireTaskBeforeItIsDue() {
    fixture.work(1, 2, QueueFixture::succeed);
    fixture.enqueue("a", SOON.at(Simulation.BEGIN.plusSeconds(5)));
    fixture.cluster.nodes.forEach(
        node -> fixture.cluster.simulation.setTimeOfDay(node.peer.id(), Duration.ofSeconds(-20)));
    pass(30);
    assertThat(fixture.runs).hasSize(1);
  }
}
