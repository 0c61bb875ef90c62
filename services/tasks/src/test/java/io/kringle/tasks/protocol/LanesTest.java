package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.tasks.TaskQueues.Outcome;
import io.kringle.tasks.TaskQueues.Run;
import io.kringle.tasks.TaskQueues.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The order of tasks in lanes. */
final class LanesTest {
  private final QueueFixture story = new QueueFixture(4, 4);

  private String enqueue(String body, String lane) {
    return story.enqueue(body, TaskOptions.DEFAULT.lane(lane)).id();
  }

  private List<String> list(String after) {
    return story
        .cluster
        .await(
            story
                .node(2)
                .<List<Status>>call(
                    done ->
                        story.node(2).tasks.list(Cluster.QUEUE, TaskFilter.OPEN, after, 5, done)))
        .stream()
        .map(Status::id)
        .toList();
  }

  /** One fails at first, one is cancelled, one loses its node: those behind them wait. */
  @Test
  void theTasksOfALaneRunOneAfterTheOther() {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      ids.add(enqueue("task " + i, "invoice 7"));
    }
    assertThat(story.find(ids.get(3)).reason())
        .isEqualTo("in lane 'invoice 7' it comes after " + ids.get(0));
    assertThat(list("")).isEqualTo(ids.subList(0, 5));
    assertThat(list(ids.get(4))).isEqualTo(ids.subList(5, 10));
    assertThat(story.cancel(ids.get(4))).isTrue();
    String aside = enqueue("aside", "invoice 8");
    story.work(1, 8, run -> Optional.empty());
    story.awaitRuns(2);
    story.node(1).kill();
    Function<Run, Optional<Outcome>> outcome =
        run ->
            run.id().equals(ids.get(2)) && run.attempt() < 3
                ? QueueFixture.fail(run)
                : QueueFixture.succeed(run);
    story.work(2, 8, outcome);
    story.work(3, 8, outcome);
    story.awaitRuns(16);
    story.cluster.run(QueueFixture.LONG);
    assertThat(story.runs.subList(2, story.runs.size()))
        .filteredOn(run -> !run.id().equals(aside))
        .extracting(run -> run.body().toUtf8().substring(5) + "/" + run.attempt())
        .containsExactly(
            "0/2", "1/1", "2/1", "2/2", "2/3", "3/1", "5/1", "6/1", "7/1", "8/1", "9/1", "10/1",
            "11/1");
    assertThat(
            story
                .cluster
                .await(
                    story
                        .node(0)
                        .<QueueStatus>call(done -> story.node(0).tasks.status(Cluster.QUEUE, done)))
                .waiting())
        .isZero();
    enqueue("again", "invoice 7");
    story.awaitRuns(17);
  }

  /** The next one has its turn when a task is dead, and that one may come back. */
  @Test
  void aDeadTaskComesLastWhenItIsRetried() {
    TaskOptions unique = TaskOptions.DEFAULT.unique("x").maxAttempts(1);
    EnqueuedTask bad = story.enqueue("bad", unique.lane("a"));
    assertThat(story.enqueue("the same", unique.lane("a")).isNew()).isFalse();
    assertThat(story.enqueue("another", unique.lane("b")).isNew()).isTrue();
    String good = enqueue("good", "a");
    story.work(1, 8, run -> run.id().equals(bad.id()) ? QueueFixture.fail(run) : Optional.empty());
    story.awaitRuns(3);
    story.cluster.run(Duration.ofSeconds(1));
    assertThat(story.find(bad.id()).state()).isEqualTo(TaskState.DEAD);
    assertThat(story.retry(bad.id())).isTrue();
    assertThat(story.find(bad.id()).reason()).startsWith("in lane 'a' it comes after " + good);
    assertThat(story.cancel(good)).isTrue();
    story.awaitRuns(4);
    assertThat(story.runs.get(3).id()).isEqualTo(bad.id());
  }

  /** The order survives leaders that come and go. */
  @Test
  void theOrderOutlivesLeaders() {
    story.work(1, 8, QueueFixture::succeed);
    Map<String, List<String>> added = new TreeMap<>();
    for (int i = 0; i < 80; i++) {
      String lane = i % 2 == 0 ? "even" : "odd";
      added.computeIfAbsent(lane, none -> new ArrayList<>()).add(enqueue("task", lane));
      story.cluster.collections.moveSome();
    }
    story.awaitRuns(80);
    added.forEach(
        (lane, ids) ->
            assertThat(story.runs)
                .extracting(Run::id)
                .filteredOn(ids::contains)
                .as(lane)
                .isEqualTo(ids));
  }
}
