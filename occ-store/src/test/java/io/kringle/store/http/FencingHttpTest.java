package io.kringle.store.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The header {@code Kringle-Fence}, and the routes of fences. */
@Tag("integration")
final class FencingHttpTest extends GatewayFixture {
  private static final String FENCE = "Kringle-Fence";
  private static final String FENCED = "urn:kringle:fenced";

  private static HttpResponse<String> post(String path, String body, String token) {
    return send(
        at(path)
            .header(FENCE, token)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body)));
  }

  @Test
  void everyWriteRouteRejectsAnOlderToken() {
    assertThat(put("/v1/kv/fenced", "1", FENCE, "5").statusCode()).isEqualTo(201);

    for (HttpResponse<String> response :
        List.of(
            put("/v1/kv/fenced", "2", FENCE, "4"),
            put("/v1/kv/fenced", "2", FENCE, "4", "If-Match", "\"8\", \"9\""),
            delete("/v1/kv/fenced", FENCE, "4"),
            delete("/v1/kv/fenced", FENCE, "4", "If-Match", "\"1\""),
            post("/v1/counters/fenced", "", "4"),
            put("/v1/expiry/fenced?ttl=1s", "", FENCE, "4"),
            delete("/v1/expiry/fenced", FENCE, "4"),
            put("/v1/fences/fenced", "", FENCE, "4"),
            delete("/v1/fences/fenced", FENCE, "4"))) {
      assertProblem(response, 412);
      assertThat(json(response).get("type").asString()).as("%s", response).isEqualTo(FENCED);
    }
    JsonNode results =
        json(post(
                "/v1/kv:batch",
                "{\"operations\":[{\"delete\":\"fenced\"},{\"put\":\"open\",\"value\":\"\"}]}",
                "4"))
            .get("results");
    assertThat(results.findValuesAsString("status")).containsExactly("412", "201");
    assertThat(results.get(0).get("type").asString()).isEqualTo(FENCED);
    assertThat(tag(get("/v1/kv/fenced"))).isEqualTo("\"1\"");
    assertThat(json(get("/v1/kv?prefix=fenced")).at("/records/0/fence").asLong()).isEqualTo(5);
  }

  @Test
  void failedPreconditionDiffersFromFenceErrorAndStillRaisesFence() {
    HttpResponse<String> conflict =
        put("/v1/kv/raised", "", FENCE, "7", "If-Match", "\"3\", \"4\"");

    assertProblem(conflict, 412);
    assertThat(json(conflict).get("type").asString()).isNotEqualTo(FENCED);
    assertThat(get("/v1/kv/raised").headers().firstValue(FENCE)).contains("7");
  }

  @Test
  void aFenceIsRaisedReadAndRemoved() {
    String path = "/v1/fences/mistake";
    assertProblem(put(path, ""), 400);
    assertThat(put(path, "", FENCE, "" + Long.MAX_VALUE).statusCode()).isEqualTo(204);
    assertThat(json(get(path)).get("fence").asLong()).isEqualTo(Long.MAX_VALUE);
    assertThat(delete(path).statusCode()).isEqualTo(204);
    assertProblem(get(path), 404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "-1", "+1", "01", "1.0", "1, 2", "\"1\"", "9223372036854775808"})
  void aMalformedTokenWritesNothing(String token) {
    assertProblem(put("/v1/kv/hostile", "", FENCE, token), 400);
    assertProblem(put("/v1/kv/hostile", "", FENCE, "1", FENCE, token), 400);
    assertProblem(get("/v1/kv/hostile"), 404);
  }
}
