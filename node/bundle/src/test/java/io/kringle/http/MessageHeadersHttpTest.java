package io.kringle.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Headers;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.fixtures.StreamWorker;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Headers and the trace context pass a gateway that traces nothing, in both directions. */
@Tag("integration")
final class MessageHeadersHttpTest extends GatewayFixture {
  private static final String SPAN = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  private static final String JSON =
      "{\"baggage\":\"user=ann\",\"note\":\"größe, 2+2\",\"traceparent\":\"" + SPAN + "\"}";

  private static HttpRequest.Builder post(String path, String... headers) {
    return at(path).POST(BodyPublishers.ofString("hello")).headers(headers);
  }

  private static CompletableFuture<HttpResponse<String>> traced(String path) {
    return CLIENT.sendAsync(
        post(
                path,
                "Kringle-Headers",
                "Note=gr%C3%B6%C3%9Fe%2C%202+2",
                "traceparent",
                SPAN,
                "baggage",
                "user=ann")
            .build(),
        BodyHandlers.ofString());
  }

  @Test
  void aSubscriberGetsTheHeadersAndTheTime() throws IOException {
    Await.join(traced("/v1/topics/traced"));
    InputStream stream =
        Await.join(
                CLIENT.sendAsync(
                    at("/v1/topics/traced?from=oldest").build(), BodyHandlers.ofInputStream()))
            .body();
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream, UTF_8))) {
      assertThat(lines.lines().takeWhile(line -> !line.equals("data: hello")))
          .contains("headers: " + JSON)
          .anyMatch(line -> line.matches("time: 20.*Z"));
    }
  }

  @Test
  void workersOfTasksServicesAndEntitiesGetTheHeaders() throws IOException {
    Map<String, String> streams =
        Map.of(
            "/v1/queues/mails/tasks", "/v1/queues/mails/work",
            "/v1/services/echo/k", "/v1/services/echo",
            "/v1/entities/cart/k?tell=true", "/v1/entity-types/cart/commands");
    for (Map.Entry<String, String> each : streams.entrySet()) {
      try (StreamWorker worker = new StreamWorker(node, each.getValue())) {
        CompletableFuture<HttpResponse<String>> sent = traced(each.getKey());
        JsonNode event = worker.next();
        worker.answer(event, "", "{}");

        assertThat(event.path("headers").toString()).as(each.getKey()).isEqualTo(JSON);
        assertThat(Await.join(sent).statusCode()).isBetween(200, 204);
      }
    }
  }

  @Test
  void invalidHeadersAreRefusedWithTheReason() {
    Map<String, String> reasons =
        Map.of(
            "a=x%0Ay",
            "line break",
            "a b=1",
            "the name of a header",
            "a",
            "name=value",
            "a=1,A=2",
            "twice",
            "a=%FF",
            "not UTF-8",
            "a=" + "x".repeat(Headers.MAX_BYTES),
            "the maximum is 4096",
            "traceparent=1",
            "W3C");
    reasons.forEach((headers, reason) -> {
      HttpResponse<String> response = send(post("/v1/topics/refused", "Kringle-Headers", headers));
      assertProblem(response, 400);
      assertThat(response.body()).contains(reason);
    });
    assertThat(node.topics().describe("refused").await()).isEmpty();
  }

  @Test
  void aMalformedTraceparentIsIgnored() {
    String id =
        json(send(post("/v1/queues/ignored/tasks", "traceparent", "00-xyz", "tracestate", "a=1")))
            .path("id")
            .asString();

    assertThat(json(get("/v1/queues/ignored/tasks/" + id)).path("headers").toString())
        .isEqualTo("{}");
  }
}
