package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The gateway's own routes, on a node without features. */
@Tag("integration")
final class NodeRoutesTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static Kringle node;

  @BeforeAll
  static void start() {
    node = Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static HttpResponse<String> send(String method, String path) {
    URI uri = URI.create("http://" + node.httpEndpoint().orElseThrow() + path);
    HttpRequest request =
        HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody()).build();
    return Await.join(CLIENT.sendAsync(request, BodyHandlers.ofString()));
  }

  private static JsonNode get(String path) throws IOException {
    return new ObjectMapper().readTree(send("GET", path).body());
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /livez, 200",
    "HEAD, /v1/ring, 200",
    "POST, /v1/ring, 405",
    "GET, /v1/ring/nodes/x, 404",
    "GET, /v1/ring/nodes?limit=1001, 400",
    "GET, /v1/ring/nodes?after=x, 400",
    "GET, /v1/ring/clients?limit=0, 400",
    "GET, /v1/kv/a, 404",
    "GET, /v1/locate/%ff, 400",
    "POST, /v1/leave, 409",
    "POST, /v1/arcs/x/recover, 400",
    "GET, /v1/moves/short, 400",
  })
  void aRequestGetsTheStatusOfItsOutcome(String method, String path, int status) {
    assertThat(send(method, path).statusCode()).isEqualTo(status);
  }

  @Test
  void theRingAndTheLeaderOfAKeyAreReported() throws IOException {
    assertThat(get("/v1/ring").path("id").asString()).isEqualTo(node.id());
    assertThat(get("/v1/ring/nodes").at("/nodes/0/state").asString()).isEqualTo("up");
    assertThat(get("/v1/locate/a%2Fb").path("key").asString()).isEqualTo("a/b");
    assertThat(get("/v1/locate/a").path("leader").asString()).isEqualTo(node.id());
  }

  @Test
  void aPageOfNodesBeginsAfterItsCursor() throws IOException {
    JsonNode page = get("/v1/ring/nodes?limit=1&after=" + node.id());

    assertThat(page.path("nodes")).isEmpty();
    assertThat(page.path("total").asInt()).isOne();
    assertThat(page.has("next")).isFalse();
  }

  @Test
  void clientsAreListedInPagesByName() throws IOException {
    try (Kringle second = client("shop-1");
        Kringle first = client("shop")) {
      Await.await().until(() -> get("/v1/ring/clients").path("total").asInt() == 2);

      JsonNode page = get("/v1/ring/clients?limit=1");
      assertThat(page.path("clients").findValuesAsString("id")).containsExactly(first.id());
      assertThat(page.at("/groups/0/count").asInt()).isEqualTo(2);
      JsonNode last = get("/v1/ring/clients?limit=1&after=" + page.path("next").asString());
      assertThat(last.path("clients").findValuesAsString("id")).containsExactly(second.id());
      assertThat(last.has("next")).isFalse();
      assertThat(get("/v1/ring/clients?credential=shop").path("clients")).isEmpty();
    }
  }

  private static Kringle client(String name) {
    return Kringle.builder().client().name(name).seeds(node.endpoint()).startAndWait();
  }

  @Test
  void theOpenApiDocumentHasOnlyTheRoutesOnTheClassPath() throws IOException {
    assertThat(get("/v1/openapi.json").path("paths").propertyNames())
        .contains("/v1/ring", "/v1/tokens")
        .noneMatch(path -> path.startsWith("/v1/kv"));
  }
}
