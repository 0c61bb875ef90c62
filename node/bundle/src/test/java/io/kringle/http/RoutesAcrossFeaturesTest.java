package io.kringle.http;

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

/** The routes of different features follow the same rules, and do not disturb each other. */
@Tag("integration")
final class RoutesAcrossFeaturesTest extends GatewayFixture {
  @Test
  void scanPagesAreFullDespiteLargeTopicData() {
    byte[] large = new byte[100_000];
    for (int topic = 0; topic < 8; topic++) {
      for (int i = 0; i < 8; i++) {
        send(at("/v1/topics/filling" + topic).POST(BodyPublishers.ofByteArray(large)));
      }
    }
    for (int i = 0; i < 25; i++) {
      put("/v1/kv/paged%20" + i, "value");
    }
    String after = "";
    for (int size : List.of(10, 10, 5)) {
      JsonNode page = json(get("/v1/kv?prefix=paged%20&limit=10" + after));
      assertThat(page.path("records").size()).isEqualTo(size);
      after = "&after=" + page.path("next").asString("");
    }
    assertThat(after).isEqualTo("&after=");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST /v1/queues/q/tasks?timeout=0s",
        "POST /v1/queues/q/tasks?expire-after=0s",
        "PUT /v1/queues/q/schedules/s?every=1h&timeout=0s",
        "PUT /v1/topics/t/retention?age=0s",
        "PUT /v1/kv/k?ttl=0s",
        "GET /v1/topics/t?group=g&ack-timeout=0s",
        "GET /v1/topics/t?group=g&retry-delay=0s",
        "GET /v1/services/s?deduplicate=0s",
      })
  void outOfRangeDurationErrorNamesQueryParameter(String call) {
    String[] words = call.split(" ", 2);
    HttpResponse<String> refused = send(at(words[1]).method(words[0], BodyPublishers.noBody()));
    String parameter = call.replaceFirst(".*[?&](.*)=0s", "$1");
    assertProblem(refused, 400);
    assertThat(json(refused).path("detail").asString())
        .matches(parameter + " must be between [0-9]+m?s and [0-9]+h, was '0s'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/topics/t?group=g", "/v1/watch?prefix="})
  void aCrossSitePageWithoutAnOriginOpensNoStream(String path) {
    HttpResponse<String> refused = send(at(path).header("Sec-Fetch-Site", "cross-site"));

    assertProblem(refused, 403);
    assertThat(refused.body()).contains("Origin");
  }
}
