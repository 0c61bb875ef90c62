package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskStatus;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Queues that were created with several partitions. */
final class PartitionsTest {
  private static final int PARTITIONS = 12;
  private static final Duration SLOW = Duration.ofMillis(200);

  private final QueueFixture fixture = new QueueFixture(5, 4);

  private QueueStatus status() {
    return fixture.cluster.await(
        fixture.node(2).call(done -> fixture.node(2).tasks.status(Cluster.QUEUE, done)));
  }

  private void enqueue(int count) {
    for (int i = 0; i < count; i++) {
      fixture.enqueue("task", TaskOptions.DEFAULT);
    }
  }

  @Test
  void implicitlyCreatedQueueKeepsOnePartition() {
    enqueue(1);
    assertThat(status().partitions()).isEqualTo(1);
    assertThat(fixture.create(1)).isEqualTo(Result.ok(true));
    assertThat(fixture.create(4))
        .isEqualTo(
            Result.failed(
                Failure.Kind.REFUSED,
                "queue 'mail' already exists with 1 partition; delete it first, or use another"
                    + " name"));
  }

  @Test
  void resumingOrUnlimitingAnUnknownQueueDoesNotCreateIt() {
    fixture.cluster.await(
        fixture
            .node(0)
            .<Boolean>call(done -> fixture.node(0).tasks.pause(Cluster.QUEUE, false, done)));
    fixture.limit(QueueLimits.NONE);
    assertThat(fixture.create(4)).isEqualTo(Result.ok(true));
  }

  @Test
  void statusAndListsCoverAllPartitions() {
    fixture.create(PARTITIONS);
    assertThat(fixture.create(PARTITIONS)).isEqualTo(Result.ok(true));
    enqueue(2 * PARTITIONS);
    assertThat(status().partitions()).isEqualTo(PARTITIONS);
    assertThat(status().waiting()).isEqualTo(2 * PARTITIONS);
    List<TaskStatus> listed =
        fixture.cluster.await(
            fixture
                .node(1)
                .call(done ->
                    fixture.node(1).tasks.list(Cluster.QUEUE, TaskFilter.OPEN, "", 100, done)));
    assertThat(listed)
        .hasSize(2 * PARTITIONS)
        .allMatch(task -> fixture.lookUp(task.id()).isPresent());
  }

  @Test
  void noPartitionStarvesBehindOneSlowWorker() {
    fixture.create(PARTITIONS);
    enqueue(10 * PARTITIONS);
    fixture.workSlowly(1, 1, SLOW);
    fixture.awaitRuns(5 * PARTITIONS);
    for (int round = 0; round < 5; round++) {
      assertThat(fixture.runs.subList(round * PARTITIONS, (round + 1) * PARTITIONS))
          .map(run -> Partitions.ofTaskId(run.id()))
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void anIdleWorkerThatPrecededTheQueueServesEveryPartitionAtOnce() {
    fixture.work(1, 1, QueueFixture::succeed);
    fixture.cluster.run(Duration.ofSeconds(1));
    fixture.create(PARTITIONS);
    fixture.cluster.run(Duration.ofSeconds(1));
    for (int i = 1; i <= PARTITIONS; i++) {
      enqueue(1);
      fixture.cluster.run(Duration.ofMillis(30));
      assertThat(fixture.runs).hasSize(i);
    }
  }

  @Test
  void producersThatDoNotKnowTheLayoutKeepKeysUniqueAndLanesInOrder() {
    fixture.create(PARTITIONS);
    List<String> bodies = IntStream.range(0, 600).mapToObj(Integer::toString).toList();
    bodies.forEach(body -> fixture.node(3).enqueue(body, TaskOptions.DEFAULT.lane("lane")));
    fixture.work(1, 8, QueueFixture::succeed);
    fixture.awaitRuns(600);
    assertThat(fixture.bodies()).isEqualTo(bodies);

    List<EnqueuedTask> same =
        fixture.cluster.nodes.stream()
            .map(
                node -> fixture.cluster.await(node.enqueue("x", TaskOptions.DEFAULT.unique("key"))))
            .toList();
    assertThat(same).filteredOn(EnqueuedTask::isNew).hasSize(1);
  }

  @Test
  void limitsApplyToEachPartition() {
    fixture.create(3);
    fixture.limit(QueueLimits.NONE.withRate(4, Duration.ofMinutes(5)));
    enqueue(30);
    fixture.workSlowly(1, 2, SLOW);
    fixture.cluster.run(Duration.ofMinutes(1));
    assertThat(fixture.runs).hasSize(3 * 4);
  }
}
