package io.kringle.tasks.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.settings.SettingsReader;
import io.kringle.replication.LeaderMemory;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskItem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader's memory is bounded in bytes across all its queues. */
@Tag("long")
final class LeaderMemoryTest {
  private static final TasksConfig CONFIG = SettingsReader.defaults("tasks.", TasksConfig.class);
  private static final long LIMIT = 512 << 10;
  private static final String LARGE = "x".repeat(250_000);
  private static final Schedule HOURLY = Schedule.every(Duration.ofHours(1));

  private QueueFixture queue = start(CONFIG, LIMIT);

  private static QueueFixture start(TasksConfig config, long limit) {
    return new QueueFixture(new Cluster(1, 1, config, 10 * limit));
  }

  private Tasks tasks() {
    return queue.node(0).tasks;
  }

  private LeaderMemory memory() {
    return queue.node(0).memory();
  }

  private long heapBytes() {
    return memory().requiredBytes() + memory().cachedBytes();
  }

  private <T> Result<T> attempt(Consumer<Consumer<Result<T>>> request) {
    Cluster.Answer<T> answer = queue.node(0).call(request);
    queue.cluster.run(answer::isThere, QueueFixture.LONG);
    return answer.result();
  }

  private <T> T call(Consumer<Consumer<Result<T>>> request) {
    return queue.cluster.await(queue.node(0).call(request));
  }

  private Result<EnqueuedTask> enqueue(String name) {
    return attempt(done -> tasks().enqueue(name, Bytes.utf8(name), TaskOptions.DEFAULT, done));
  }

  private Result<ScheduleStatus> schedule(String into, String name, Schedule times, String body) {
    return attempt(done ->
        tasks().schedules(into).put(name, times, Bytes.utf8(body), TaskOptions.DEFAULT, done));
  }

  private void restart(long limit) {
    queue.node(0).kill();
    queue.cluster.heapBytes = 10 * limit;
    queue.node(0).start();
    queue.cluster.collections.electAll();
    queue.cluster.run(Duration.ofSeconds(1));
    queue.cluster.collections.findAll();
  }

  @Test
  void theBodiesOfSchedulesStayOutOfMemory() {
    for (int i = 0; i < 20; i++) {
      assertThat(schedule(Cluster.QUEUE, "s" + i, HOURLY, LARGE + i).isOk()).isTrue();
    }
    restart(LIMIT);
    assertThat(heapBytes()).isBetween(20_000L, 40_000L);

    queue.cluster.run(Duration.ofMinutes(61));
    queue.work(0, 4, run -> Optional.of(new Outcome.Done(Optional.empty())));
    queue.awaitRuns(20);
    assertThat(queue.bodies().stream().map(body -> body.substring(LARGE.length())))
        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 20).mapToObj(i -> "" + i).toList());
  }

  @Test
  void largeTasksStayOutOfMemoryWhileTheyWaitOrRun() {
    for (int i = 0; i < 20; i++) {
      queue.enqueue(LARGE, TaskOptions.DEFAULT.tenant("tenant " + i));
    }
    assertThat(heapBytes()).isLessThan(40_000);

    queue.work(0, 20, run -> Optional.empty());
    queue.awaitRuns(20);
    assertThat(queue.bodies().stream().allMatch(LARGE::equals)).isTrue();
    assertThat(heapBytes()).isLessThan(40_000);
  }

  @Test
  void atTheLimitNewQueuesAreRejectedUntilOthersAreDeleted() {
    int accepted = 0;
    while (accepted < 200 && enqueue("q" + accepted).isOk()) {
      accepted++;
    }
    assertThat(accepted).isBetween(70, 90);
    Failure failure = enqueue("new").fold(ok -> null, rejection -> rejection);
    assertThat(failure.kind()).isEqualTo(Failure.Kind.OVERLOADED);
    assertThat(failure.message()).contains("leader memory", "delete", "-Xmx");
    assertThat(memory().warning()).isPresent();
    assertThat(enqueue("q0").isOk()).as("a small queue in use goes on").isTrue();

    for (int i = 0; i < 30; i++) {
      String name = "q" + i;
      this.<Long>call(done -> tasks().bulk(name, BulkAction.DELETE, done));
    }
    assertThat(memory().warning()).isEmpty();
    assertThat(enqueue("new").isOk()).isTrue();
  }

  @Test
  void atTheLimitSchedulesFireAndTheirTasksRun() {
    int accepted = 0;
    String name = "n".repeat(200);
    while (accepted < 1_000 && schedule(Cluster.QUEUE, name + accepted, HOURLY, "").isOk()) {
      accepted++;
    }
    assertThat(accepted).isBetween(300, 400);

    queue.cluster.run(Duration.ofMinutes(60));
    queue.work(0, 50, QueueFixture::succeed);
    queue.awaitRuns(accepted);
  }

  @Test
  void leaderOverMemoryLimitServesInheritedQueuesInTurns() {
    int queues = 60;
    for (int i = 0; i < queues; i++) {
      assertThat(schedule("q" + i, "s", Schedule.every(Duration.ofMinutes(2)), "").isOk()).isTrue();
    }
    long limit = LIMIT / 8;
    restart(limit);
    for (int second = 0; second < 200; second++) {
      queue.cluster.run(Duration.ofMillis(1_001));
      assertThat(heapBytes()).isLessThanOrEqualTo(2 * limit);
    }
    assertThat(memory().warning().orElseThrow()).contains("do not fit in memory");

    // Stored tasks prove that the schedules fired without any request.
    assertThat(
            queue.cluster.collections.everything().stream()
                .map(item -> queue.cluster.codec.decode(item.array()))
                .filter(TaskItem.OpenTask.class::isInstance))
        .hasSize(queues);
    for (int i = 0; i < queues; i++) {
      String name = "q" + i;
      assertThat(this.<Long>call(done -> tasks().bulk(name, BulkAction.DELETE, done))).isEqualTo(1);
    }
    queue.cluster.run(Duration.ofSeconds(2));
    assertThat(memory().warning()).isEmpty();
  }

  @Test
  void droppedCachesKeepTheOrderOfTasksAndTheNumberOfOutcomes() {
    queue =
        start(
            new TasksConfig(
                CONFIG.workerLease(), CONFIG.retention(), 300, CONFIG.maxDead(), CONFIG.backoff()),
            48 << 10);
    List<String> bodies = IntStream.range(0, 600).mapToObj(i -> "task " + i).toList();
    List<String> ids =
        bodies.stream().map(body -> queue.enqueue(body, TaskOptions.DEFAULT).id()).toList();
    assertThat(heapBytes()).isLessThan(50 << 10);

    queue.work(0, 1, QueueFixture::succeed);
    queue.awaitRuns(600);
    queue.cluster.run(Duration.ofSeconds(1));
    assertThat(queue.bodies()).isEqualTo(bodies);
    List<TaskStatus> ended =
        call(done -> tasks().list(Cluster.QUEUE, TaskFilter.ENDED, "", 1, done));
    assertThat(ended.get(0).id()).isEqualTo(ids.get(300));
  }
}
