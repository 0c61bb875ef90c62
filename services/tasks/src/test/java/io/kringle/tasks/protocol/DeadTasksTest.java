package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.QueueStatus;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.common.Result;
import io.kringle.common.settings.SettingsReader;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.TasksConfig;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dead tasks stay until someone retries or removes them, however many there are. */
@Tag("integration")
final class DeadTasksTest {
  private static final TaskOptions ONCE = TaskOptions.DEFAULT.maxAttempts(1);

  /** So small that a bulk job needs several rounds for ten thousand tasks. */
  private static final long HEAP_BYTES = 64 << 20;

  private final QueueFixture queue =
      new QueueFixture(
          new Cluster(7, 4, SettingsReader.defaults("tasks.", TasksConfig.class), HEAP_BYTES));

  private boolean isDown = true;

  private <T> T call(Consumer<Consumer<Result<T>>> request) {
    return queue.cluster.await(queue.node(0).call(request));
  }

  private QueueStatus status() {
    return call(done -> queue.node(0).tasks.status(Cluster.QUEUE, done));
  }

  private long bulk(BulkAction action) {
    return call(done -> queue.node(0).tasks.bulk(Cluster.QUEUE, action, done));
  }

  /** Tasks of different priorities die in another order than that of their ids. */
  private void kill(int count) {
    IntStream.range(0, count).forEach(i -> queue.node(0).enqueue("" + i, ONCE.priority(i % 2)));
    queue.work(1, 64, run -> isDown ? QueueFixture.fail(run) : QueueFixture.succeed(run));
    queue.awaitRuns(count);
    queue.cluster.run(Duration.ofSeconds(1));
  }

  private void changeLeader() {
    queue.cluster.collections.merge(Duration.ZERO);
  }

  @Test
  void keepsMoreDeadTasksThanOutcomesAndRetriesThemInOrder() {
    kill(10_100);
    List<String> died = queue.bodies();
    changeLeader();
    assertThat(status().dead()).isEqualTo(10_100);

    isDown = false;
    queue.runs.clear();
    assertThat(bulk(BulkAction.RETRY_DEAD)).isEqualTo(10_100);
    queue.awaitRuns(10_100);

    assertThat(status().dead()).isZero();
    assertThat(evenNumbers(queue.bodies())).isEqualTo(evenNumbers(died));
  }

  private static List<String> evenNumbers(List<String> bodies) {
    return bodies.stream().filter(body -> Integer.parseInt(body) % 2 == 0).toList();
  }

  @Test
  void countsExactlyWhileANewLeaderContinuesARemoval() {
    kill(10_100);
    Cluster.Answer<Long> removed =
        queue
            .node(0)
            .call(done -> queue.node(0).tasks.bulk(Cluster.QUEUE, BulkAction.REMOVE_DEAD, done));
    queue.cluster.run(Duration.ofMillis(15));
    assertThat(removed.isThere()).isFalse();
    queue.cluster.collections.moveSome();
    queue.cluster.live().stream().skip(2).forEach(Cluster.Node::kill);

    assertThat(queue.cluster.await(removed)).isEqualTo(10_100);
    assertThat(status().dead()).isZero();
  }

  @Test
  void keepsADeadTaskBeyondTheRetentionOfOutcomes() {
    EnqueuedTask dead = queue.enqueue("dead", ONCE);
    var worker = queue.node(1).work(1, queue.performer(queue.node(1), QueueFixture::fail));
    queue.cluster.run(Duration.ofSeconds(1));
    worker.stop();
    queue.cluster.run(Duration.ofDays(8));
    queue.cluster.collections.findAll();
    assertThat(queue.cancel(queue.enqueue("other", ONCE).id())).isTrue();

    assertThat(queue.lookUp(dead.id()))
        .hasValueSatisfying(task -> assertThat(task.state()).isEqualTo(TaskState.DEAD));
  }
}
