package io.kringle.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.SagaStatus;
import io.kringle.Schedule;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks, schedules and the steps of sagas keep their headers. */
final class TaskHeadersTest extends HeadersRing {
  @Test
  @Tag("integration")
  void aTaskKeepsItsHeadersThroughRetriesDeathAndARestart() {
    KringleQueue<byte[]> queue = app.tasks().queue("mails", byte[].class);
    List<Headers> seen = new CopyOnWriteArrayList<>();
    queue.work(
        (body, task) -> {
          seen.add(task.headers());
          throw new IllegalStateException("no mailbox for " + body.length);
        },
        1);
    String id =
        queue
            .enqueue(
                new byte[KringleQueue.MAX_TASK_BYTES],
                TaskOptions.DEFAULT.maxAttempts(2).headers(FULL))
            .await()
            .id();
    ring.run(Duration.ofSeconds(20));
    restartServers();

    TaskStatus dead = queue.list(TaskFilter.DEAD, "", 1).await().get(0);
    assertThat(dead.headers()).isEqualTo(FULL);
    assertThat(dead.reason()).endsWith("no mailbox for " + KringleQueue.MAX_TASK_BYTES);
    assertThat(dead.worker()).contains(app.id().substring(0, 8));
    assertThat(List.of(START, dead.enqueued(), dead.ended().orElseThrow()))
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(queue.find(id).await().orElseThrow().body().orElseThrow())
        .hasSize(KringleQueue.MAX_TASK_BYTES);

    queue.retry(id).await();
    ring.await(() -> seen.size() >= 3, MINUTE);
    assertThat(seen).containsOnly(FULL);
  }

  @Test
  void eachTaskOfABatchHasItsOwnHeadersAndAScheduleStartsANewTrace() {
    KringleQueue<String> queue = app.tasks().queue("mails", String.class);
    Map<String, Headers> seen = new ConcurrentHashMap<>();
    queue.work((body, task) -> seen.put(body, task.headers()), 1);
    queue
        .enqueueAll(
            List.of(
                new TaskRequest<>("plain", TaskOptions.DEFAULT),
                new TaskRequest<>("traced", TaskOptions.DEFAULT.headers(HEADERS))))
        .forEach(KringleFuture::await);
    queue
        .schedules()
        .put(
            "hourly",
            Schedule.every(Duration.ofSeconds(5)),
            "scheduled",
            TaskOptions.DEFAULT.headers(HEADERS))
        .await();
    ring.await(() -> seen.size() == 3, MINUTE);

    assertThat(seen)
        .containsOnly(
            entry("plain", Headers.NONE),
            entry("traced", HEADERS),
            entry("scheduled", Headers.of(Map.of("tenant", "acme", "tracelink", SPAN))));
  }

  @Test
  void allStepsOfASagaHaveItsHeadersAndARepeatedStartMayHaveOthers() {
    List<Headers> seen = new CopyOnWriteArrayList<>();
    app.sagas()
        .define("trip", String.class)
        .step("book", (input, step) -> seen.add(step.headers()))
        .compensate((input, step) -> seen.add(step.headers()))
        .step(
            "pay",
            (input, step) -> {
              throw new NonRetryableException("declined");
            })
        .register();
    KringleSaga<byte[]> trips = app.sagas().saga("trip", byte[].class);
    byte[] input = "\"Oslo\"".getBytes(UTF_8);

    assertThat(trips.start("t1", input, HEADERS).await()).isTrue();
    assertThat(trips.start("t1", input, Headers.NONE).await()).isFalse();
    SagaStatus status = trips.outcome("t1", MINUTE).await();

    assertThat(seen).containsExactly(HEADERS, HEADERS);
    assertThat(status.headers()).isEqualTo(HEADERS);
    assertThat(status.input().orElseThrow()).isEqualTo(input);
  }
}
