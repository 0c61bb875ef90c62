package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleQueue;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tasks of the largest size, many at a time: no message and no change has room for all. */
final class LargeTasksTest {
  private static final int COUNT = 60;
  private static final Bytes RESULT = Bytes.of(new byte[KringleQueue.MAX_RESULT_BYTES]);

  private final QueueFixture fixture = new QueueFixture(7, 4);

  @BeforeEach
  void enqueue() {
    String body = "x".repeat(KringleQueue.MAX_TASK_BYTES);
    for (int i = 0; i < COUNT; i++) {
      fixture.enqueue(body, TaskOptions.DEFAULT.maxAttempts(2).expireAfter("1h"));
    }
  }

  private void work(int node, Function<Run, Optional<Outcome>> how) {
    fixture.work(node, 400, how);
  }

  private long open() {
    Cluster.Node node = fixture.node(0);
    return fixture
        .cluster
        .await(node.<io.kringle.QueueStatus>call(done -> node.tasks.status(Cluster.QUEUE, done)))
        .waiting();
  }

  @Test
  void allLargeTasksCompleteWithLargeResults() {
    work(1, run -> Optional.of(new Outcome.Done(Optional.of(RESULT))));
    fixture.awaitRuns(COUNT);
    fixture.cluster.run(Duration.ofSeconds(5));
    assertThat(fixture.runs).hasSize(COUNT);
    assertThat(open()).isZero();
  }

  @Test
  void largeTasksFailingTogetherExhaustTheirAttempts() {
    work(1, QueueFixture::fail);
    fixture.awaitRuns(2 * COUNT);
    fixture.cluster.run(Duration.ofSeconds(5));
    assertThat(fixture.runs).hasSize(2 * COUNT);
    assertThat(open()).isZero();
  }

  @Test
  void largeTasksOfCrashedNodeRunElsewhere() {
    work(1, run -> Optional.empty());
    fixture.awaitRuns(COUNT);
    fixture.node(1).kill();
    work(2, run -> Optional.of(new Outcome.Done(Optional.of(RESULT))));
    fixture.awaitRuns(2 * COUNT);
  }

  @Test
  void largeTasksExpireTogether() {
    fixture.cluster.run(Duration.ofHours(2));
    work(1, QueueFixture::succeed);
    fixture.cluster.run(Duration.ofSeconds(20));
    assertThat(fixture.runs).isEmpty();
    assertThat(open()).isZero();
  }
}
