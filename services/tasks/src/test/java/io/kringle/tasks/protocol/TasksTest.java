package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurationText;
import io.kringle.EnqueuedTask;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.tasks.TaskQueues.Run;
import io.kringle.tasks.TaskQueues.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a queue does for its users while nothing goes wrong, or one thing does. */
final class TasksTest {
  private final QueueFixture story = new QueueFixture(3, 4);

  @Test
  void eachTaskIsRunOnceAndItsOutcomeIsKept() {
    story.cluster.nodes.forEach(node -> node.work(4, story.performer(node, QueueFixture::succeed)));
    List<Cluster.Answer<EnqueuedTask>> answers = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      answers.add(story.node(i % 4).enqueue("task " + i, TaskOptions.DEFAULT));
    }
    story.awaitRuns(300);
    story.cluster.run(Duration.ofSeconds(20));
    assertThat(story.runs).hasSize(300).extracting(Run::body).doesNotHaveDuplicates();
    for (int i = 0; i < 300; i++) {
      EnqueuedTask task = answers.get(i).value();
      assertThat(task.isNew()).isTrue();
      assertThat(story.find(task.id()))
          .isEqualTo(
              new Status(
                  task.id(),
                  TaskState.DONE,
                  1,
                  10,
                  "",
                  Optional.of(Bytes.utf8("task " + i)),
                  Optional.empty()));
    }
  }

  @Test
  void aNodeThatStopsLeavesNothingToBeRunAgain() {
    story.cluster.nodes.forEach(
        node -> node.work(16, story.performer(node, QueueFixture::succeed)));
    for (int i = 0; i < 300; i++) {
      story.node(0).enqueue("task " + i, TaskOptions.DEFAULT);
    }
    story.awaitRuns(100);
    Cluster.Node leaving = story.node(1);
    story.cluster.await(
        leaving.<Boolean>call(done -> leaving.tasks.stop(() -> done.accept(Result.ok(true)))));
    leaving.kill();
    story.awaitRuns(300);
    story.cluster.run(Duration.ofSeconds(20));
    assertThat(story.runs).hasSize(300).allMatch(run -> run.attempt() == 1);
  }

  @Test
  void aTaskThatFailsIsTriedAgainLaterAndIsDeadInTheEnd() {
    story.work(1, 2, QueueFixture::fail);
    EnqueuedTask task = story.enqueue("x", TaskOptions.DEFAULT.maxAttempts(3));
    story.awaitRuns(3);
    story.cluster.run(QueueFixture.LONG);
    assertThat(story.runs).extracting(Run::attempt).containsExactly(1, 2, 3);
    assertThat(story.runs).extracting(Run::id).containsOnly(task.id());
    assertThat(story.begun.get(1) - story.begun.get(0)).isBetween(500_000_000L, 1_200_000_000L);
    assertThat(story.begun.get(2) - story.begun.get(1)).isBetween(1_000_000_000L, 2_200_000_000L);
    Status status = story.find(task.id());
    assertThat(status.state()).isEqualTo(TaskState.DEAD);
    assertThat(status.reason()).isEqualTo("no paper");

    assertThat(story.retry(task.id())).isTrue();
    story.awaitRuns(6);
    assertThat(story.runs.get(3).attempt()).isEqualTo(1);
  }

  /** Seed 107 of the services: each look tried again, and so did each of those. */
  @Test
  void whileNothingCanBeDecidedItIsTriedAgainNowAndThen() {
    for (int i = 0; i < 100; i++) {
      story.enqueue("task " + i, TaskOptions.DEFAULT);
    }
    story.cluster.collections.refusals = 1;
    story.work(1, 4, QueueFixture::succeed);
    story.cluster.run(QueueFixture.LONG);
    assertThat(story.cluster.collections.refused / QueueFixture.LONG.toSeconds())
        .isBetween(10L, 100L);
    story.cluster.collections.refusals = 0;
    story.awaitRuns(100);
  }

  @Test
  void aTaskWaitsForItsTimeAndBeginsThen() {
    story.work(1, 8, QueueFixture::succeed);
    story.cluster.run(Duration.ofSeconds(1));
    for (String delay : List.of("30ms", "900ms", "20s")) {
      final long asked = story.cluster.simulation.now();
      EnqueuedTask task = story.enqueue(delay, TaskOptions.in(delay));
      long millis = DurationText.parse(delay).orElseThrow().toMillis();
      assertThat(story.find(task.id()).reason()).startsWith("it is due in ");
      int before = story.runs.size();
      story.awaitRuns(before + 1);
      assertThat((story.begun.get(before) - asked) / 1_000_000).isBetween(millis, millis + 20);
    }
  }

  @Test
  void aUniqueKeyHasOneTask() {
    EnqueuedTask first = story.enqueue("a", TaskOptions.DEFAULT.unique("welcome"));
    EnqueuedTask second = story.enqueue("b", TaskOptions.DEFAULT.unique("welcome"));
    assertThat(second).isEqualTo(new EnqueuedTask(first.id(), false));
    story.work(1, 2, QueueFixture::succeed);
    story.awaitRuns(1);
    story.cluster.run(QueueFixture.LONG);
    assertThat(story.enqueue("c", TaskOptions.DEFAULT.unique("welcome")).id())
        .isEqualTo(first.id());
    story.cluster.run(QueueFixture.LONG);
    assertThat(story.runs).hasSize(1);
    assertThat(story.enqueue("d", TaskOptions.DEFAULT.unique("another")).isNew()).isTrue();
  }

  @Test
  void aCancelledTaskIsNotBegunAndItsWorkerIsTold() {
    EnqueuedTask waiting = story.enqueue("a", TaskOptions.DEFAULT);
    assertThat(story.cancel(waiting.id())).isTrue();
    assertThat(story.cancel(waiting.id())).as("it may have been asked before").isTrue();
    assertThat(story.cancel("nonsense")).isFalse();
    assertThat(story.find(waiting.id()).state()).isEqualTo(TaskState.CANCELLED);

    story.work(1, 2, run -> Optional.empty());
    EnqueuedTask running = story.enqueue("b", TaskOptions.DEFAULT);
    story.awaitRuns(1);
    assertThat(story.find(running.id()).state()).isEqualTo(TaskState.RUNNING);
    assertThat(story.cancel(running.id())).isTrue();
    assertThat(story.cluster.run(() -> !story.revoked.isEmpty(), Duration.ofSeconds(3))).isTrue();
    assertThat(story.revoked).extracting(Run::id).containsExactly(running.id());
  }

  /** What its node was doing is done by another within five seconds. */
  @Test
  void aTaskWhoseNodeDiesIsRunElsewhere() {
    story.work(1, 2, run -> Optional.empty());
    EnqueuedTask task = story.enqueue("a", TaskOptions.DEFAULT);
    story.awaitRuns(1);
    long died = story.cluster.simulation.now();
    story.node(1).kill();
    story.work(2, 2, QueueFixture::succeed);
    story.awaitRuns(2);
    assertThat(Duration.ofNanos(story.cluster.simulation.now() - died))
        .isLessThan(Duration.ofSeconds(5));
    story.cluster.run(Duration.ofSeconds(1));
    assertThat(story.find(task.id()).state()).isEqualTo(TaskState.DONE);
    assertThat(story.find(task.id()).attempt()).isEqualTo(2);
  }

  @Test
  void whatADeadNodeRanDoesNotWaitBehindAllOthers() {
    EnqueuedTask task = story.enqueue("a", TaskOptions.DEFAULT);
    story.work(1, 2, run -> Optional.empty());
    story.awaitRuns(1);
    long died = story.cluster.simulation.now();
    story.node(1).kill();
    for (int i = 0; i < 16_000; i++) {
      story.node(0).enqueue("another", TaskOptions.DEFAULT);
    }
    story.work(2, 8, QueueFixture::succeed);
    story.awaitRuns(16_002);
    int again =
        IntStream.range(1, story.runs.size())
            .filter(i -> story.runs.get(i).id().equals(task.id()))
            .findFirst()
            .orElseThrow();
    assertThat(Duration.ofNanos(story.begun.get(again) - died)).isLessThan(Duration.ofSeconds(5));
  }

  /** An attempt is counted before it begins. */
  @Test
  void aTaskThatEndsItsProcessIsDeadAfterItsAttempts() {
    EnqueuedTask task = story.enqueue("a", TaskOptions.DEFAULT.maxAttempts(2));
    for (int i = 1; i <= 2; i++) {
      Cluster.Node victim = story.node(i);
      victim.work(2, story.performer(victim, run -> Optional.empty()));
      story.awaitRuns(i);
      victim.kill();
    }
    story.work(3, 2, QueueFixture::succeed);
    story.cluster.run(QueueFixture.LONG);
    assertThat(story.runs).hasSize(2);
    assertThat(story.find(task.id()).state()).isEqualTo(TaskState.DEAD);
    assertThat(story.find(task.id()).reason()).contains("was lost while it ran the task");
  }

  @Test
  void aTaskThatDoesNotBeginInTimeExpires() {
    EnqueuedTask task = story.enqueue("a", TaskOptions.DEFAULT.expireAfter("1s"));
    story.cluster.run(Duration.ofSeconds(2));
    story.work(1, 2, QueueFixture::succeed);
    story.cluster.run(Duration.ofSeconds(2));
    assertThat(story.runs).isEmpty();
    assertThat(story.find(task.id()).state()).isEqualTo(TaskState.EXPIRED);
  }

  /** As of a client that makes up a place in the list. */
  @Test
  void behindWhatIsNoIdNothingIsListed() {
    story.enqueue("a", TaskOptions.DEFAULT);
    Cluster.Node node = story.node(0);
    for (String after : List.of("0-\uffff", "0-zz", "9-0", "0", "0-" + "0".repeat(27))) {
      for (TaskFilter kind : TaskFilter.values()) {
        Cluster.Answer<List<Status>> answer =
            node.call(done -> node.tasks.list(Cluster.QUEUE, kind, after, 10, done));
        story.cluster.run(Duration.ofSeconds(1));
        assertThat(answer.result().fold(all -> Failure.Kind.CLOSED, Failure::kind))
            .isEqualTo(Failure.Kind.INVALID);
      }
    }
  }

  /**
   * A thousand tasks of one tenant do not hold up those of another, also beyond what is in memory.
   */
  @Test
  void tenantsTakeTurns() {
    List<Cluster.Answer<EnqueuedTask>> flood = new ArrayList<>();
    for (int i = 0; i < 12_000; i++) {
      flood.add(story.node(0).enqueue("flood", TaskOptions.DEFAULT.tenant("large")));
    }
    story.cluster.run(() -> flood.stream().allMatch(Cluster.Answer::isThere), QueueFixture.LONG);
    for (int i = 0; i < 16; i++) {
      story.enqueue("small " + i, TaskOptions.DEFAULT.tenant("small"));
    }
    story.work(1, 1, QueueFixture::succeed);
    story.awaitRuns(200);
    assertThat(story.runs.subList(0, 200))
        .filteredOn(run -> run.body().toUtf8().startsWith("small"))
        .hasSize(16);
    story.work(1, 500, QueueFixture::succeed);
    story.awaitRuns(12_016);
    assertThat(new LinkedHashSet<>(story.runs.stream().map(Run::id).toList())).hasSize(12_016);
  }

  /** The next one is due before the leader would look again by itself. */
  @Test
  void eachOfManyTimersBeginsWithinMilliseconds() {
    story.work(1, 512, run -> Optional.empty());
    story.cluster.run(Duration.ofSeconds(1));
    long asked = story.cluster.simulation.now();
    for (int millis = 1_000; millis < 1_900; millis += 30) {
      story.node(0).enqueue(String.valueOf(millis), TaskOptions.in(millis + "ms"));
    }
    story.awaitRuns(30);
    for (int i = 0; i < 30; i++) {
      long millis = Long.parseLong(story.runs.get(i).body().toUtf8());
      assertThat((story.begun.get(i) - asked) / 1_000_000).isBetween(millis, millis + 20);
    }
  }

  @Test
  void aNodeCountsWhatCameOfItsAttempts() {
    story.work(1, 2, run -> run.attempt() < 3 ? QueueFixture.fail(run) : QueueFixture.succeed(run));
    story.enqueue("a", TaskOptions.DEFAULT);
    story.cluster.run(Duration.ofSeconds(10));
    assertThat(story.node(1).tasks.stats().done()).isEqualTo(1);
    assertThat(story.node(1).tasks.stats().failed()).isEqualTo(2);
  }

  @Test
  void aTaskStaysDueWhenTheClockOfItsArcGoesBack() {
    story.cluster.run(Duration.ofHours(2));
    story.enqueue("a", TaskOptions.DEFAULT);
    story.cluster.collections.merge(Duration.ofHours(1));
    story.cluster.live().forEach(Cluster.Node::kill);
    story.node(1).start();
    story.work(1, 2, QueueFixture::succeed);
    story.awaitRuns(1);
  }

  @Test
  void aTimerKeepsItsTimeThroughAMergeAndATakeover() {
    story.cluster.run(Duration.ofHours(2));
    story.work(1, 2, QueueFixture::succeed);
    story.enqueue("a", TaskOptions.in("40s"));
    long added = story.cluster.simulation.now();
    story.cluster.run(Duration.ofSeconds(20));
    story.cluster.collections.merge(Duration.ofHours(1));
    story.cluster.run(Duration.ofSeconds(5));
    story.cluster.live().forEach(Cluster.Node::kill);
    story.node(1).start();
    story.work(1, 2, QueueFixture::succeed);
    story.awaitRuns(1);
    assertThat((story.begun.get(0) - added) / 1_000_000).isBetween(39_990L, 40_200L);
  }

  /** Those of the delay, and those of the clock. The id of a task says when it is due. */
  @Test
  void partsOfMillisecondsAreRoundedUp() {
    story.enqueue("first", TaskOptions.DEFAULT.lane("l"));
    long arrives = story.cluster.simulation.now() / 1_000_000 + 1;
    EnqueuedTask task =
        story.enqueue("a", TaskOptions.DEFAULT.lane("l").after(Duration.ofNanos(5_500_000)));
    assertThat(Long.parseLong(task.id(), 11, 23, 16)).isEqualTo(arrives + 7);
  }
}
