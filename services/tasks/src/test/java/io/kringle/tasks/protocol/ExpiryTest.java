package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.ring.Failure;
import io.kringle.tasks.TaskQueues.Run;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tasks that have to begin in time, and what else wants their unique keys. */
final class ExpiryTest {
  private static final TaskOptions SOON = TaskOptions.DEFAULT.expireAfter("1s");

  private final QueueFixture story = new QueueFixture(11, 4);

  private void pass(int seconds) {
    story.cluster.run(Duration.ofSeconds(seconds));
  }

  /** More than can be decided together; and at first nothing can be decided at all. */
  @Test
  void thousandsExpireWhenThatCanBeDecided() {
    List<Cluster.Answer<EnqueuedTask>> tasks = new ArrayList<>();
    for (int i = 0; i < 6_000; i++) {
      tasks.add(story.node(i % 4).enqueue("late", SOON));
    }
    pass(3);
    story.cluster.collections.refusals = 1;
    story.work(1, 4, QueueFixture::succeed);
    pass(3);
    story.cluster.collections.refusals = 0;
    EnqueuedTask good = story.enqueue("good", TaskOptions.DEFAULT);
    pass(5);
    assertThat(story.runs).extracting(Run::id).containsExactly(good.id());
    assertThat(story.find(tasks.get(0).value().id()).state()).isEqualTo(TaskState.EXPIRED);
  }

  /** There was no worker to find out that it is too late. */
  @Test
  void whatIsTooLateKeepsItsUniqueKeyFromNoOther() {
    EnqueuedTask late = story.enqueue("a", SOON.unique("k"));
    EnqueuedTask behind = story.enqueue("b", SOON.unique("k").lane("l"));
    pass(2);
    assertThat(story.find(late.id()).state()).isEqualTo(TaskState.EXPIRED);
    EnqueuedTask next = story.enqueue("c", TaskOptions.DEFAULT.unique("k"));
    EnqueuedTask ofLane = story.enqueue("d", TaskOptions.DEFAULT.unique("k").lane("l"));
    assertThat(List.of(next, ofLane)).allMatch(EnqueuedTask::isNew);
    story.work(1, 4, QueueFixture::succeed);
    pass(2);
    assertThat(story.runs).extracting(Run::id).containsExactlyInAnyOrder(next.id(), ofLane.id());
    assertThat(List.of(late, behind))
        .allMatch(task -> story.find(task.id()).state() == TaskState.EXPIRED);
  }

  @Test
  void aDeadTaskThatIsRetriedHasItsTimeAnew() {
    story.work(1, 2, QueueFixture::fail);
    EnqueuedTask task = story.enqueue("a", SOON.maxAttempts(1));
    story.awaitRuns(1);
    pass(10);
    assertThat(story.retry(task.id())).isTrue();
    pass(2);
    assertThat(story.runs).hasSize(2);
    assertThat(story.find(task.id()).state()).isEqualTo(TaskState.DEAD);
  }

  @Test
  void aDeadTaskIsNotRetriedBesideOneWithItsUniqueKey() {
    story.work(1, 2, run -> QueueFixture.fail(run).filter(any -> run.body().toUtf8().equals("a")));
    EnqueuedTask dead = story.enqueue("a", TaskOptions.DEFAULT.unique("k").maxAttempts(1));
    pass(2);
    EnqueuedTask other = story.enqueue("b", TaskOptions.DEFAULT.unique("k"));
    Cluster.Node node = story.node(0);
    Cluster.Answer<Boolean> retry =
        node.call(done -> node.tasks.retry(Cluster.QUEUE, dead.id(), done));
    pass(1);
    assertThat(retry.result().fold(isSo -> "", Failure::message))
        .isEqualTo("task " + other.id() + " has its unique key by now");
    assertThat(story.cancel(other.id())).isTrue();
    assertThat(story.retry(dead.id())).isTrue();
    assertThat(story.enqueue("c", TaskOptions.DEFAULT.unique("k")).isNew()).isFalse();
  }

  @Test
  void aTaskForATimeLongAgoIsTooLate() {
    story.work(1, 2, QueueFixture::succeed);
    EnqueuedTask task = story.enqueue("a", SOON.at(Simulation.BEGIN.minusSeconds(60)));
    pass(2);
    assertThat(story.runs).isEmpty();
    assertThat(story.find(task.id()).state()).isEqualTo(TaskState.EXPIRED);
  }

  @Test
  void clocksThatAreSetBackHaveNoTaskExpireBeforeItIsDue() {
    story.work(1, 2, QueueFixture::succeed);
    story.enqueue("a", SOON.at(Simulation.BEGIN.plusSeconds(5)));
    story.cluster.nodes.forEach(
        node -> story.cluster.simulation.setTimeOfDay(node.peer.id(), Duration.ofSeconds(-20)));
    pass(30);
    assertThat(story.runs).hasSize(1);
  }
}
