package io.kringle.sagas.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleSagas;
import io.kringle.NonRetryableException;
import io.kringle.SagaContext;
import io.kringle.SagaState;
import io.kringle.fixtures.GatewayFixture;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Starts, inspects and repairs sagas over HTTP. */
@Tag("integration")
final class SagasHttpTest extends GatewayFixture {
  private static HttpResponse<String> post(String path) {
    return send(at(path).POST(BodyPublishers.noBody()));
  }

  private static void fail(byte[] input, SagaContext saga) {
    throw new NonRetryableException("sold out");
  }

  @Test
  void aSagaIsStartedOnceAndAwaited() {
    String saga = "/v1/sagas/trip/a%2F1";
    assertThat(put(saga, "7").statusCode()).isEqualTo(201);
    assertThat(put(saga, "7").statusCode()).isEqualTo(200);
    assertProblem(put(saga, "8"), 400);
    assertThat(json(get(saga + "?wait=1ms")).path("state").asString()).isEqualTo("running");
    node.sagas()
        .define("trip", Integer.class)
        .stepWithResult("double", (input, context) -> 2 * input)
        .register();

    JsonNode end = json(get(saga + "?wait=1m"));

    assertThat(end.path("state").asString()).isEqualTo("completed");
    assertThat(end.path("id").asString()).isEqualTo("a/1");
    assertThat(end.at("/steps/0/result/value").asString()).isEqualTo("14");
    assertThat(get("/v1/sagas").body()).contains("\"trip\"");
    assertThat(get("/v1/queues").body()).doesNotContain("trip");
    assertThat(get("/v1/queues/step%2Fdouble%2Ftrip/tasks?kind=ended").body())
        .contains("\"tasks\":[]");
    assertThat(get("/metrics").body()).containsPattern("kringle_sagas_completed_total\\S* 1");
    assertProblem(put("/v1/sagas/trip/b", "seven"), 400);
  }

  @Test
  void aStuckSagaIsListedRetriedAndSkipped() {
    node.sagas()
        .define("stuck", byte[].class)
        .step("a", SagasHttpTest::fail)
        .compensate(SagasHttpTest::fail)
        .register();
    String saga = "/v1/sagas/stuck/1";
    put(saga, "");
    assertThat(json(get(saga + "?wait=1m")).path("state").asString()).isEqualTo("stuck");
    assertThat(json(get("/v1/sagas/stuck?state=stuck")).path("sagas")).hasSize(1);
    assertThat(json(get("/v1/sagas/stuck?state=running")).path("sagas")).isEmpty();
    assertThat(json(get("/v1/sagas/stuck?state=running")).path("counts"))
        .hasToString(
            "{\"running\":0,\"compensating\":0,\"stuck\":1,\"completed\":0,\"compensated\":0}");

    assertThat(post(saga + "/retry").statusCode()).isEqualTo(204);
    assertThat(json(get(saga + "?wait=1m")).path("state").asString()).isEqualTo("stuck");
    assertThat(post(saga + "/skip").statusCode()).isEqualTo(204);

    assertThat(json(get(saga)).at("/steps/0/state").asString()).isEqualTo("skipped");
    assertThat(node.sagas().saga("stuck", byte[].class).counts().await())
        .containsEntry(SagaState.STUCK, 0)
        .containsEntry(SagaState.COMPENSATED, 1);
    assertProblem(post(saga + "/retry"), 409);
    assertProblem(post(saga + "/skip"), 409);
  }

  @Test
  void badRequestsAreRejected() {
    assertProblem(get("/v1/sagas/none/1"), 404);
    assertProblem(get("/v1/sagas/none/1?wait=1m"), 404);
    assertProblem(post("/v1/sagas/none/1/retry"), 404);
    assertProblem(post("/v1/sagas/none/1/skip"), 404);
    assertProblem(get("/v1/sagas/none/1?wait=1h"), 400);
    assertProblem(get("/v1/sagas/none?state=lost"), 400);
    assertProblem(put("/v1/sagas/none/" + "x".repeat(257), ""), 400);
    assertProblem(put("/v1/sagas/none/1", "x".repeat(KringleSagas.MAX_INPUT_BYTES + 1)), 413);
    assertProblem(put("/v1/sagas/none/1", "x", "Content-Encoding", "gzip"), 415);
  }
}
