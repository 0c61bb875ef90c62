package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.TaskOptions;
import io.kringle.tasks.TasksConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The settings of task queues take effect. */
class TasksConfigTest {
  private static final TasksConfig.Backoff BACKOFF =
      new TasksConfig.Backoff(Duration.ofSeconds(10), Duration.ofSeconds(30));

  private final QueueFixture queue =
      new QueueFixture(
          3, 4, new TasksConfig(Duration.ofSeconds(20), Duration.ofSeconds(30), 2, 100, BACKOFF));

  private Duration firstRetryDelay() {
    return Duration.ofNanos(queue.begun.get(1) - queue.begun.get(0));
  }

  @Test
  void theBackoffDoublesUpToItsMaximum() {
    assertThat(Stream.of(1, 2, 3, 1_000).map(BACKOFF.policy()::delayAfter).map(Duration::toMillis))
        .containsExactly(10_000L, 20_000L, 30_000L, 30_000L);
    queue.work(1, 1, QueueFixture::fail);
    queue.enqueue("x", TaskOptions.DEFAULT);
    queue.awaitRuns(2);
    assertThat(firstRetryDelay()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(11));
  }

  @Test
  void theTaskOfASilentWorkerIsRetriedAfterItsLease() {
    queue.work(1, 1, run -> Optional.empty());
    queue.enqueue("x", TaskOptions.DEFAULT);
    queue.awaitRuns(1);
    queue.node(1).kill();
    queue.work(2, 1, QueueFixture::succeed);
    queue.awaitRuns(2);
    assertThat(firstRetryDelay()).isBetween(Duration.ofSeconds(19), Duration.ofSeconds(25));
  }

  @Test
  void outcomesAreEvictedByAgeAndNotByCount() {
    queue.work(1, 1, QueueFixture::succeed);
    List<String> ids = List.of(finish("a"), finish("b"), finish("c"));
    assertThat(ids.stream().map(id -> queue.lookUp(id).isPresent()))
        .containsExactly(true, true, true);

    queue.cluster.run(QueueFixture.LONG);
    finish("d");
    assertThat(ids).allMatch(id -> queue.lookUp(id).isEmpty());
  }

  private String finish(String body) {
    String id = queue.enqueue(body, TaskOptions.DEFAULT).id();
    queue.cluster.run(Duration.ofSeconds(2));
    return id;
  }
}
