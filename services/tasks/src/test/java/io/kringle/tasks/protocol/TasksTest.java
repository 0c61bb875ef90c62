package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurationText;
import io.kringle.EnqueuedTask;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a queue does for its users while nothing goes wrong, or one thing does. */
final class TasksTest {
  private final QueueFixture fixture = new QueueFixture(3, 4);

  @Test
  void eachTaskIsRunOnceAndItsOutcomeIsKept() {
    fixture.cluster.nodes.forEach(
        node -> node.work(4, fixture.performer(node, QueueFixture::succeed)));
    List<Cluster.Answer<EnqueuedTask>> answers = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      answers.add(fixture.node(i % 4).enqueue("task " + i, TaskOptions.DEFAULT));
    }
    fixture.awaitRuns(300);
    fixture.cluster.run(Duration.ofSeconds(20));
    assertThat(fixture.runs).hasSize(300).extracting(Run::body).doesNotHaveDuplicates();
    for (int i = 0; i < 300; i++) {
      EnqueuedTask task = answers.get(i).value();
      assertThat(task.isNew()).isTrue();
      assertThat(fixture.find(task.id()))
          .returns(task.id(), TaskStatus::id)
          .returns(TaskState.DONE, TaskStatus::state)
          .returns(1, TaskStatus::attempt)
          .returns(10, TaskStatus::maxAttempts)
          .returns("", TaskStatus::reason)
          .returns(Optional.of("task " + i), TaskStatus::result)
          .returns(Optional.empty(), TaskStatus::body);
    }
  }

  @Test
  void aNodeThatStopsLeavesNothingToBeRunAgain() {
    fixture.cluster.nodes.forEach(
        node -> node.work(16, fixture.performer(node, QueueFixture::succeed)));
    for (int i = 0; i < 300; i++) {
      fixture.node(0).enqueue("task " + i, TaskOptions.DEFAULT);
    }
    fixture.awaitRuns(100);
    Cluster.Node leaving = fixture.node(1);
    fixture.cluster.await(
        leaving.<Boolean>call(done -> leaving.tasks.stop(() -> done.accept(Result.ok(true)))));
    leaving.kill();
    fixture.awaitRuns(300);
    fixture.cluster.run(Duration.ofSeconds(20));
    assertThat(fixture.runs).hasSize(300).allMatch(run -> run.attempt() == 1);
  }

  @Test
  void aTaskThatFailsIsTriedAgainLaterAndIsDeadInTheEnd() {
    fixture.work(1, 2, QueueFixture::fail);
    EnqueuedTask task = fixture.enqueue("x", TaskOptions.DEFAULT.maxAttempts(3));
    fixture.awaitRuns(3);
    fixture.cluster.run(QueueFixture.LONG);
    assertThat(fixture.runs).extracting(Run::attempt).containsExactly(1, 2, 3);
    assertThat(fixture.runs).extracting(Run::id).containsOnly(task.id());
    assertThat(fixture.begun.get(1) - fixture.begun.get(0)).isBetween(500_000_000L, 1_200_000_000L);
    assertThat(fixture.begun.get(2) - fixture.begun.get(1))
        .isBetween(1_000_000_000L, 2_200_000_000L);
    TaskStatus status = fixture.find(task.id());
    assertThat(status.state()).isEqualTo(TaskState.DEAD);
    assertThat(status.reason()).isEqualTo("no paper");

    assertThat(fixture.retry(task.id())).isTrue();
    fixture.awaitRuns(6);
    assertThat(fixture.runs.get(3).attempt()).isEqualTo(1);
  }

  /** Seed 107 of the services: each look tried again, and so did each of those. */
  @Test
  void failingWritesAreRetriedAtBoundedRate() {
    for (int i = 0; i < 100; i++) {
      fixture.enqueue("task " + i, TaskOptions.DEFAULT);
    }
    fixture.cluster.collections.refusals = 1;
    fixture.work(1, 4, QueueFixture::succeed);
    fixture.cluster.run(QueueFixture.LONG);
    assertThat(fixture.cluster.collections.refused / QueueFixture.LONG.toSeconds())
        .isBetween(10L, 100L);
    fixture.cluster.collections.refusals = 0;
    fixture.awaitRuns(100);
  }

  @Test
  void aTaskWaitsForItsTimeAndBeginsThen() {
    fixture.work(1, 8, QueueFixture::succeed);
    fixture.cluster.run(Duration.ofSeconds(1));
    for (String delay : List.of("30ms", "900ms", "20s")) {
      final long asked = fixture.cluster.simulation.now();
      EnqueuedTask task = fixture.enqueue(delay, TaskOptions.in(delay));
      long millis = DurationText.parse(delay).orElseThrow().toMillis();
      assertThat(fixture.find(task.id()).reason()).startsWith("due in ");
      int before = fixture.runs.size();
      fixture.awaitRuns(before + 1);
      assertThat((fixture.begun.get(before) - asked) / 1_000_000).isBetween(millis, millis + 20);
    }
  }

  @Test
  void uniqueKeyDeduplicatesTasks() {
    EnqueuedTask first = fixture.enqueue("a", TaskOptions.DEFAULT.unique("welcome"));
    EnqueuedTask second = fixture.enqueue("a", TaskOptions.DEFAULT.unique("welcome"));
    assertThat(second).isEqualTo(new EnqueuedTask(first.id(), false));
    fixture.work(1, 2, QueueFixture::succeed);
    fixture.awaitRuns(1);
    fixture.cluster.run(QueueFixture.LONG);
    assertThat(fixture.enqueue("a", TaskOptions.DEFAULT.unique("welcome")).id())
        .isEqualTo(first.id());
    fixture.cluster.run(QueueFixture.LONG);
    assertThat(fixture.runs).hasSize(1);
    assertThat(fixture.enqueue("d", TaskOptions.DEFAULT.unique("another")).isNew()).isTrue();
  }

  @Test
  void aCancelledTaskIsNotBegunAndItsWorkerIsTold() {
    EnqueuedTask waiting = fixture.enqueue("a", TaskOptions.DEFAULT);
    assertThat(fixture.cancel(waiting.id())).isTrue();
    assertThat(fixture.cancel(waiting.id())).as("it may have been asked before").isTrue();
    assertThat(fixture.cancel("nonsense")).isFalse();
    assertThat(fixture.find(waiting.id()).state()).isEqualTo(TaskState.CANCELLED);

    fixture.work(1, 2, run -> Optional.empty());
    EnqueuedTask running = fixture.enqueue("b", TaskOptions.DEFAULT);
    fixture.awaitRuns(1);
    assertThat(fixture.find(running.id()).state()).isEqualTo(TaskState.RUNNING);
    assertThat(fixture.cancel(running.id())).isTrue();
    assertThat(fixture.cluster.run(() -> !fixture.revoked.isEmpty(), Duration.ofSeconds(3)))
        .isTrue();
    assertThat(fixture.revoked).extracting(Run::id).containsExactly(running.id());
  }

  /** What its node was doing is done by another within five seconds. */
  @Test
  void aTaskWhoseNodeDiesIsRunElsewhere() {
    fixture.work(1, 2, run -> Optional.empty());
    EnqueuedTask task = fixture.enqueue("a", TaskOptions.DEFAULT);
    fixture.awaitRuns(1);
    long died = fixture.cluster.simulation.now();
    fixture.node(1).kill();
    fixture.work(2, 2, QueueFixture::succeed);
    fixture.awaitRuns(2);
    assertThat(Duration.ofNanos(fixture.cluster.simulation.now() - died))
        .isLessThan(Duration.ofSeconds(5));
    fixture.cluster.run(Duration.ofSeconds(1));
    assertThat(fixture.find(task.id()).state()).isEqualTo(TaskState.DONE);
    assertThat(fixture.find(task.id()).attempt()).isEqualTo(2);
  }

  @Test
  @Tag("integration")
  void tasksOfDeadNodeAreRerunAheadOfBacklog() {
    EnqueuedTask task = fixture.enqueue("a", TaskOptions.DEFAULT);
    fixture.work(1, 2, run -> Optional.empty());
    fixture.awaitRuns(1);
    long died = fixture.cluster.simulation.now();
    fixture.node(1).kill();
    for (int i = 0; i < 16_000; i++) {
      fixture.node(0).enqueue("another", TaskOptions.DEFAULT);
    }
    fixture.work(2, 8, QueueFixture::succeed);
    fixture.awaitRuns(16_002);
    int again =
        IntStream.range(1, fixture.runs.size())
            .filter(i -> fixture.runs.get(i).id().equals(task.id()))
            .findFirst()
            .orElseThrow();
    assertThat(Duration.ofNanos(fixture.begun.get(again) - died)).isLessThan(Duration.ofSeconds(5));
  }

  /** An attempt is counted before it begins. */
  @Test
  void taskThatCrashesItsNodeIsDeadAfterMaxAttempts() {
    EnqueuedTask task = fixture.enqueue("a", TaskOptions.DEFAULT.maxAttempts(2));
    for (int i = 1; i <= 2; i++) {
      Cluster.Node victim = fixture.node(i);
      victim.work(2, fixture.performer(victim, run -> Optional.empty()));
      fixture.awaitRuns(i);
      victim.kill();
    }
    fixture.work(3, 2, QueueFixture::succeed);
    fixture.cluster.run(QueueFixture.LONG);
    assertThat(fixture.runs).hasSize(2);
    assertThat(fixture.find(task.id()).state()).isEqualTo(TaskState.DEAD);
    assertThat(fixture.find(task.id()).reason()).contains("was lost while it held the task");
  }

  @Test
  void aTaskThatDoesNotBeginInTimeExpires() {
    EnqueuedTask task = fixture.enqueue("a", TaskOptions.DEFAULT.expireAfter("1s"));
    fixture.cluster.run(Duration.ofSeconds(2));
    fixture.work(1, 2, QueueFixture::succeed);
    fixture.cluster.run(Duration.ofSeconds(2));
    assertThat(fixture.runs).isEmpty();
    assertThat(fixture.find(task.id()).state()).isEqualTo(TaskState.EXPIRED);
  }

  /** As of a client that makes up a place in the list. */
  @Test
  void listRejectsMalformedCursor() {
    fixture.enqueue("a", TaskOptions.DEFAULT);
    Cluster.Node node = fixture.node(0);
    for (String after : List.of("0-\uffff", "0-zz", "9-0", "0", "0-" + "0".repeat(27))) {
      for (TaskFilter kind : TaskFilter.values()) {
        Cluster.Answer<List<TaskStatus>> answer =
            node.call(done -> node.tasks.list(Cluster.QUEUE, kind, after, 10, done));
        fixture.cluster.run(Duration.ofSeconds(1));
        assertThat(answer.result().fold(all -> Failure.Kind.CLOSED, Failure::kind))
            .isEqualTo(Failure.Kind.INVALID);
      }
    }
  }

  /** One tenant does not hold up another, even with more tasks than the 4 096 in memory. */
  @Test
  @Tag("integration")
  void tenantsTakeTurns() {
    List<Cluster.Answer<EnqueuedTask>> flood = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      flood.add(fixture.node(0).enqueue("flood", TaskOptions.DEFAULT.tenant("large")));
    }
    flood.forEach(fixture.cluster::await);
    for (int i = 0; i < 16; i++) {
      fixture.enqueue("small " + i, TaskOptions.DEFAULT.tenant("small"));
    }
    fixture.work(1, 1, QueueFixture::succeed);
    fixture.awaitRuns(200);
    assertThat(fixture.runs.subList(0, 200))
        .filteredOn(run -> run.body().toUtf8().startsWith("small"))
        .hasSize(16);
    fixture.work(1, 500, QueueFixture::succeed);
    fixture.awaitRuns(5_016);
    assertThat(new LinkedHashSet<>(fixture.runs.stream().map(Run::id).toList())).hasSize(5_016);
  }

  /** The next one is due before the leader would look again by itself. */
  @Test
  void eachOfManyTimersBeginsWithinMilliseconds() {
    fixture.work(1, 512, run -> Optional.empty());
    fixture.cluster.run(Duration.ofSeconds(1));
    long asked = fixture.cluster.simulation.now();
    for (int millis = 1_000; millis < 1_900; millis += 30) {
      fixture.node(0).enqueue(String.valueOf(millis), TaskOptions.in(millis + "ms"));
    }
    fixture.awaitRuns(30);
    for (int i = 0; i < 30; i++) {
      long millis = Long.parseLong(fixture.runs.get(i).body().toUtf8());
      assertThat((fixture.begun.get(i) - asked) / 1_000_000).isBetween(millis, millis + 20);
    }
  }

  @Test
  void statsCountSucceededAndFailedAttempts() {
    fixture.work(
        1, 2, run -> run.attempt() < 3 ? QueueFixture.fail(run) : QueueFixture.succeed(run));
    fixture.enqueue("a", TaskOptions.DEFAULT);
    fixture.cluster.run(Duration.ofSeconds(10));
    assertThat(fixture.node(1).tasks.attempts.done()).isEqualTo(1);
    assertThat(fixture.node(1).tasks.attempts.failed()).isEqualTo(2);
  }

  @Test
  void aTaskStaysDueWhenTheClockOfItsArcGoesBack() {
    fixture.cluster.run(Duration.ofHours(2));
    fixture.enqueue("a", TaskOptions.DEFAULT);
    fixture.cluster.collections.merge(Duration.ofHours(1));
    fixture.cluster.live().forEach(Cluster.Node::kill);
    fixture.node(1).start();
    fixture.work(1, 2, QueueFixture::succeed);
    fixture.awaitRuns(1);
  }

  @Test
  void aTimerKeepsItsTimeThroughAMergeAndATakeover() {
    fixture.cluster.run(Duration.ofHours(2));
    fixture.work(1, 2, QueueFixture::succeed);
    fixture.enqueue("a", TaskOptions.in("40s"));
    long added = fixture.cluster.simulation.now();
    fixture.cluster.run(Duration.ofSeconds(20));
    fixture.cluster.collections.merge(Duration.ofHours(1));
    fixture.cluster.run(Duration.ofSeconds(5));
    fixture.cluster.live().forEach(Cluster.Node::kill);
    fixture.node(1).start();
    fixture.work(1, 2, QueueFixture::succeed);
    fixture.awaitRuns(1);
    assertThat((fixture.begun.get(0) - added) / 1_000_000).isBetween(39_990L, 40_200L);
  }

  /** Those of the delay, and those of the clock. The id of a task says when it is due. */
  @Test
  void partsOfMillisecondsAreRoundedUp() {
    fixture.enqueue("first", TaskOptions.DEFAULT.lane("l"));
    long arrives = fixture.cluster.simulation.now() / 1_000_000 + 1;
    EnqueuedTask task =
        fixture.enqueue("a", TaskOptions.DEFAULT.lane("l").after(Duration.ofNanos(5_500_000)));
    assertThat(Long.parseLong(task.id(), 11, 23, 16)).isEqualTo(arrives + 7);
  }
}
