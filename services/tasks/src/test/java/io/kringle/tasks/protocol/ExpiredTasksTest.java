package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueStatus;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What has expired goes away by itself, and delays nothing. */
final class ExpiredTasksTest {
  private static final TaskOptions SOON = TaskOptions.DEFAULT.expireAfter("5s");

  private final QueueFixture queue = new QueueFixture(11, 4);

  private void enqueue(int count, IntFunction<TaskOptions> options) {
    queue.cluster.await(
        IntStream.range(0, count)
            .mapToObj(i -> queue.node(0).enqueue("old", options.apply(i)))
            .toList()
            .getLast());
  }

  private void pass(int seconds) {
    queue.cluster.run(Duration.ofSeconds(seconds));
  }

  private QueueStatus status() {
    return queue.cluster.await(
        queue.node(0).<QueueStatus>call(done -> queue.node(0).tasks.status(Cluster.QUEUE, done)));
  }

  private void setClocks(Duration ahead) {
    queue.cluster.nodes.forEach(
        node -> queue.cluster.simulation.setTimeOfDay(node.peer.id(), ahead));
  }

  @Test
  void removesExpiredTasksWithoutAWorker() {
    enqueue(5_000, i -> SOON);
    queue.enqueue("tomorrow", TaskOptions.in("1d"));
    assertThat(status().waiting()).isEqualTo(5_001);
    pass(6);

    assertThat(status())
        .returns(1L, QueueStatus::waiting)
        .returns(Duration.ZERO, QueueStatus::oldest);
  }

  @Test
  void removesExpiredTasksBehindOthersOfTheirTenantOrLane() {
    enqueue(3_000, i -> (i % 3 == 0 ? TaskOptions.DEFAULT : SOON).tenant("tenant " + i % 7));
    enqueue(1_500, i -> (i % 3 == 1 ? TaskOptions.DEFAULT : SOON).lane("lane " + i % 2));
    pass(6);
    assertThat(status().waiting()).isEqualTo(1_500);

    queue.work(1, 64, QueueFixture::succeed);
    queue.awaitRuns(1_500);
    pass(1);
    assertThat(queue.runs).hasSize(1_500);
    assertThat(status().waiting()).isZero();
  }

  @Test
  void aNewLeaderRemovesEachTaskAtItsOwnDeadline() {
    enqueue(
        2_000,
        i ->
            TaskOptions.DEFAULT
                .expireAfter(i % 2 == 0 ? "1m" : "5s")
                .lane(i < 100 ? "lane" : "" + i));
    queue.cluster.collections.merge(Duration.ZERO);
    queue.cluster.collections.findAll();
    pass(6);
    assertThat(status().waiting()).isEqualTo(1_000);
    pass(50);
    assertThat(status().waiting()).isEqualTo(1_000);
    pass(5);
    assertThat(status().waiting()).isZero();
  }

  @Test
  void removesATaskThatItsWorkerGaveBackAfterTheDeadline() {
    var worker =
        queue
            .node(1)
            .work(
                1,
                queue.performer(
                    queue.node(1),
                    run -> Optional.of(new Outcome.Returned()),
                    Duration.ofSeconds(8)));
    queue.enqueue("old", SOON);
    queue.awaitRuns(1);
    worker.stop();
    pass(7);
    assertThat(status().running()).isEqualTo(1);
    pass(2);

    assertThat(status()).returns(0L, QueueStatus::waiting).returns(0L, QueueStatus::running);
  }

  @Test
  void removesATaskThatExpiresByAJumpOfTheTimeOfDay() {
    queue.enqueue("old", SOON.at(Simulation.BEGIN.plusSeconds(3_600)));
    setClocks(Duration.ofHours(2));
    pass(11);

    assertThat(status().waiting()).isZero();
  }

  @Test
  void runsATaskThatWasPassedOverBeforeTheTimeOfDayWentBack() {
    EnqueuedTask task = queue.enqueue("old", SOON.at(Simulation.BEGIN.plusSeconds(30)));
    queue.work(1, 1, QueueFixture::succeed);
    queue.cluster.collections.refusals = 1;
    setClocks(Duration.ofHours(2));
    pass(1);
    setClocks(Duration.ZERO);
    queue.cluster.collections.refusals = 0;
    pass(31);

    assertThat(queue.find(task.id()).state()).isEqualTo(TaskState.DONE);
  }

  @Test
  @Tag("integration")
  void aFreshTaskDoesNotWaitForTheRemovalOfExpiredOnes() {
    enqueue(20_000, i -> SOON);
    queue.cluster.collections.refusals = 1;
    pass(6);
    queue.cluster.collections.refusals = 0;
    long begun = queue.cluster.simulation.now();
    queue.enqueue("fresh", TaskOptions.DEFAULT);
    queue.work(1, 1, QueueFixture::succeed);
    queue.awaitRuns(1);

    assertThat(queue.bodies()).containsExactly("fresh");
    assertThat(Duration.ofNanos(queue.begun.getFirst() - begun)).isLessThan(Duration.ofMillis(30));
  }

  @Test
  void aRetriedDeadTaskWithADateGetsANewDeadlineBehindItsLane() {
    queue.work(
        1,
        2,
        run -> run.body().toUtf8().equals("dead") ? QueueFixture.fail(run) : Optional.empty());
    EnqueuedTask dead =
        queue.enqueue("dead", SOON.at(Simulation.BEGIN).lane("lane").maxAttempts(1));
    pass(20);
    EnqueuedTask head = queue.enqueue("head", TaskOptions.DEFAULT.lane("lane"));
    assertThat(queue.retry(dead.id())).isTrue();
    pass(1);
    assertThat(queue.cancel(head.id())).isTrue();
    pass(2);

    assertThat(queue.bodies()).containsExactly("dead", "head", "dead");
  }

  @Test
  void anIdleQueueRemovesItsOldOutcomes() {
    EnqueuedTask task = queue.enqueue("old", TaskOptions.DEFAULT);
    assertThat(queue.cancel(task.id())).isTrue();
    queue.cluster.run(Duration.ofDays(8));
    queue.cluster.collections.findAll();

    assertThat(queue.lookUp(task.id())).isEmpty();
  }
}
