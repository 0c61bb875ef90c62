package io.kringle.tasks.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleQueue;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.fixtures.StreamWorker;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Task queues over HTTP: clients that add tasks, ask about them, and run them. */
@Tag("integration")
final class TasksHttpTest extends GatewayFixture {
  private static HttpResponse<String> post(String path, byte[] body) {
    return send(at(path).POST(BodyPublishers.ofByteArray(body)));
  }

  /** Adds a task, and returns its path. */
  private static String add(String queueAndTerms) {
    HttpResponse<String> added = post("/v1/queues/" + queueAndTerms, new byte[] {'x'});
    assertThat(added.statusCode()).as(added.body()).isEqualTo(201);
    return added.headers().firstValue("Location").orElseThrow();
  }

  private static JsonNode await(String task, String state) {
    Await.await().until(() -> json(get(task)).path("state").asString().equals(state));
    return json(get(task));
  }

  /** The attempt must reach the worker before its timeout, which runs in real time. */
  @Test
  @Tag("long")
  void workerIsNotifiedOfTimedOutAttemptAndLateResultIsRejected() throws IOException {
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/over/work")) {
      String late = add("over/tasks?timeout=1500ms&max-attempts=1");
      JsonNode attempt = worker.next();
      JsonNode over = worker.next();
      assertThat(over.path("event").asString()).isEqualTo("over");
      assertThat(over.path("number")).isEqualTo(attempt.path("number"));
      assertThat(worker.answer(attempt, "", "done")).isEqualTo(404);
      assertThat(await(late, "dead").path("reason").asString()).contains("timed out after 1500 ms");

      String good = add("over/tasks");
      assertThat(worker.answer(worker.next(), "", "done")).isEqualTo(204);
      assertThat(await(good, "done").at("/result/value").asString()).isEqualTo("done");
    }
  }

  @Test
  void workerIsNotifiedOfCancelledAttemptAndLateResultIsRejected() throws IOException {
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/cancelled/work")) {
      String cancelled = add("cancelled/tasks");
      JsonNode attempt = worker.next();
      assertThat(delete(cancelled).statusCode()).isEqualTo(204);
      assertThat(worker.next().path("event").asString()).isEqualTo("over");
      assertThat(worker.answer(attempt, "", "done")).isEqualTo(404);

      String good = add("cancelled/tasks");
      assertThat(worker.answer(worker.next(), "", "done")).isEqualTo(204);
      assertThat(await(good, "done").at("/result/value").asString()).isEqualTo("done");
    }
  }

  @Test
  void theTaskOfADroppedStreamKeepsItsPosition() throws IOException {
    add("moving/tasks");
    add("moving/tasks");
    JsonNode dropped;
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/moving/work")) {
      dropped = worker.next();
    }
    await("/v1/queues/moving/tasks/" + dropped.path("task").asString(), "waiting");

    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/moving/work")) {
      assertThat(worker.next().path("task")).isEqualTo(dropped.path("task"));
    }
  }

  @Test
  void oversizedTaskGets413StatingLimit() throws IOException {
    byte[] large = new byte[KringleQueue.MAX_TASK_BYTES + 1];
    assertProblem(post("/v1/queues/large/tasks", large), 413);
    assertThat(post("/v1/queues/large/tasks", large).body()).contains("maximum of 262144 bytes");
    HttpResponse<String> schedule =
        send(at("/v1/queues/large/schedules/s?every=1h").PUT(BodyPublishers.ofByteArray(large)));
    assertThat(schedule.body()).contains("maximum of 262144 bytes");
  }

  @Test
  void oversizedResultGets413AndFailsItsTaskForGood() throws IOException {
    String task = add("large/tasks");
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/large/work")) {
      JsonNode attempt = worker.next();
      HttpResponse<String> refused =
          worker.tell(attempt, "", new byte[KringleQueue.MAX_RESULT_BYTES + 1]);
      assertThat(refused.statusCode()).isEqualTo(413);
      assertThat(refused.body()).contains("maximum of 65536 bytes");
      assertThat(worker.answer(attempt, "", "")).as("the attempt is over").isEqualTo(404);
    }
    JsonNode dead = await(task, "dead");
    assertThat(dead.path("attempt").asInt()).isEqualTo(1);
    assertThat(dead.path("reason").asString())
        .contains("its result exceeds the maximum of 65536 bytes");
  }

  @Test
  void finalFailureCountsDespiteLongReason() throws IOException {
    String task = add("verbose/tasks");
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/verbose/work")) {
      assertThat(worker.answer(worker.next(), "?failed&no-retry", "x".repeat(70_000)))
          .isEqualTo(204);
    }
    assertThat(await(task, "dead").path("reason").asString()).contains("xxx");
  }

  @Test
  void aWorkerDecidesOnTheRetry() throws IOException {
    String task = add("decided/tasks?retry-delay=1h");
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/decided/work")) {
      JsonNode first = worker.next();
      assertThat(first.path("timeoutMillis").asLong()).isEqualTo(300_000);
      assertThat(worker.answer(first, "/heartbeat", "")).isEqualTo(204);
      for (String invalid :
          List.of(
              "?no-retry",
              "?failed&no-retry&retry-after=1s",
              "?failed&retry-after=9999d",
              "?error=a")) {
        assertThat(worker.answer(first, invalid, "")).as(invalid).isEqualTo(400);
      }
      assertThat(worker.answer(first, "?failed&retry-after=1ms", "busy")).isEqualTo(204);
      assertThat(worker.answer(first, "/heartbeat", "")).isEqualTo(404);
      assertThat(worker.answer(worker.next(), "?failed&no-retry", "hopeless")).isEqualTo(204);
    }
    JsonNode dead = await(task, "dead");
    assertThat(dead.path("attempt").asInt()).isEqualTo(2);
    assertThat(dead.path("reason").asString()).isEqualTo("hopeless");
  }

  @Test
  void theRetryPolicyOfATaskOverridesThatOfItsQueue() throws IOException {
    String policy = "/v1/queues/policy/retry-policy";
    for (String invalid :
        List.of("", "?retry-factor=NaN", "?retry-jitter=2", "?retry-delay=2s&retry-max-delay=1s")) {
      assertProblem(put(policy + invalid, ""), 400);
    }
    assertThat(put(policy + "?retry-delay=1h&retry-factor=1.5", "").statusCode()).isEqualTo(204);
    assertThat(json(get("/v1/queues/policy")).path("retryPolicy"))
        .extracting(JsonNode::asString)
        .containsExactlyInAnyOrder("3600000", "1.5", "3600000", "0.5");
    add("policy/tasks?retry-max-delay=1ms");
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/policy/work")) {
      assertThat(worker.answer(worker.next(), "?failed", "")).isEqualTo(204);
      assertThat(worker.next().path("attempt").asInt()).isEqualTo(2);
    }
    assertThat(delete(policy).statusCode()).isEqualTo(204);
    assertThat(json(get("/v1/queues/policy")).has("retryPolicy")).isFalse();
  }

  @Test
  void binaryResultIsReturnedAsBase64() throws IOException {
    String task = add("bytes/tasks");
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/bytes/work")) {
      assertThat(worker.tell(worker.next(), "", new byte[] {-1, -2}).statusCode()).isEqualTo(204);
    }
    JsonNode done = await(task, "done");
    assertThat(done.at("/result/base64").asString()).isEqualTo("//4=");
    assertThat(done.path("result").has("value")).isFalse();
  }

  @Test
  void rejectedTaskChangeStatesReason() throws IOException {
    String task = add("settled/tasks");
    HttpResponse<String> waiting = post(task + "/retry", new byte[0]);
    assertThat(waiting.statusCode()).as("it waits already").isEqualTo(204);
    try (StreamWorker worker = new StreamWorker(node, "/v1/queues/settled/work")) {
      assertThat(worker.answer(worker.next(), "", "")).isEqualTo(204);
    }
    await(task, "done");
    assertProblem(delete(task), 409);
    assertThat(delete(task).body()).contains("is done: a finished task cannot be cancelled");
    assertProblem(post(task + "/retry", new byte[0]), 409);
    assertThat(post(task + "/retry", new byte[0]).body())
        .contains("only a dead task can be retried");
    assertProblem(delete("/v1/queues/settled/tasks/3-none"), 404);
  }

  @Test
  void plusSignInTimeZoneOffsetNeedsNoEscaping() {
    await(add("later/tasks?at=2026-12-24T18:00:00+01:00"), "waiting");
  }

  @Test
  void theSchedulesOfAllQueuesAreListed() {
    HttpResponse<String> put =
        send(
            at("/v1/queues/feast/schedules/eve?once=2100-12-24T18:00:00%2B01:00")
                .PUT(BodyPublishers.noBody()));
    assertThat(put.statusCode()).as(put.body()).isEqualTo(200);

    assertThat(json(get("/v1/schedules")).path("schedules"))
        .filteredOn(each -> each.path("queue").asString().equals("feast"))
        .extracting(each -> each.path("times").asString())
        .containsExactly("once 2100-12-24T17:00:00Z");
  }

  @Test
  void workerDeclaresResourceRequirements() throws IOException {
    for (String wrong : List.of("", "cpu", "cpu=0", "cpu=NaN", "memory=much", "cpu=1,")) {
      assertProblem(get("/v1/queues/heavy/work?needs=" + wrong), 400);
    }
    assertProblem(get("/v1/queues/heavy/work?needs=cpus=1"), 409);
    try (StreamWorker worker =
        new StreamWorker(node, "/v1/queues/heavy/work?needs=cpu=0.25,memory=1MB")) {
      add("heavy/tasks");
      worker.next();
      assertThat(get("/metrics").body()).contains("kringle_capacity_used{resource=\"cpu\"} 0.25");
    }
  }
}
