package io.kringle.webrtc;

import static io.kringle.fixtures.GatewayFixture.assertProblem;
import static io.kringle.fixtures.GatewayFixture.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.model.HttpJson;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** WebRTC signalling over HTTP, with a token that permits nothing else. */
@Tag("long")
final class WebRtcHttpTest {
  @TempDir static Path directory;
  private static Kringle node;
  private static String admin;
  private static String token;

  @BeforeAll
  static void start() throws IOException {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .data(directory)
            .set("durability", "memory")
            .set("http-gateway.access", "tokens")
            .set("webrtc.enabled", true)
            .set("webrtc.ice-servers", List.of("stun:127.0.0.1:3478"))
            .set("webrtc.delivery-timeout", "1m")
            .startAndWait();
    admin = Files.readString(directory.resolve("admin-token")).strip();
    token = createToken("publish", "webrtc");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String createToken(String role, String topic) {
    Object body = Map.of("name", role + topic, "roles", List.of(role), "topics", List.of(topic));
    return json(post("/v1/tokens", admin, body)).path("token").asString();
  }

  private static HttpRequest.Builder at(String path, String bearer) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
        .header("Authorization", "Bearer " + bearer)
        .timeout(Await.LIMIT);
  }

  private static HttpResponse<String> post(String path, String bearer, Object body) {
    return GatewayFixture.send(
        at(path, bearer)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofByteArray(HttpJson.write(body))));
  }

  private static HttpResponse<String> register(Object proof) {
    return post("/v1/webrtc/register", token, proof);
  }

  private static final class Session implements AutoCloseable {
    final BrowserKey key = new BrowserKey(UUID.randomUUID().toString());
    final BufferedReader lines;
    final String secret;
    final String challenge;

    Session() throws IOException, InterruptedException {
      HttpRequest request = at("/v1/webrtc/events", token).build();
      lines =
          new BufferedReader(
              new InputStreamReader(
                  GatewayFixture.CLIENT.send(request, BodyHandlers.ofInputStream()).body(), UTF_8));
      JsonNode first = next("challenge");
      secret = first.path("session").asString();
      challenge = first.path("challenge").asString();
    }

    /** Skips to the next event of a type. */
    JsonNode next(String type) throws IOException {
      assertThat(lines.lines().filter(("event: " + type)::equals).findFirst()).isPresent();
      return HttpJson.MAPPER.readTree(lines.readLine().substring("data: ".length()));
    }

    Session registered() throws IOException {
      assertThat(register(key.prove(secret, challenge)).statusCode()).isEqualTo(204);
      JsonNode event = next("registered");
      assertThat(event.path("id").asString()).isEqualTo(key.id());
      assertThat(event.path("iceServers")).hasToString("[{\"urls\":\"stun:127.0.0.1:3478\"}]");
      return this;
    }

    HttpResponse<String> send(String to, String data) {
      return post("/v1/webrtc/signals", token, new WebRtcJson.Outgoing(secret, to, data));
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }

  @Test
  void aSignalOfUpTo16KiBArrivesWithItsSenderUntilThePeerLeaves() throws Exception {
    try (Session ann = new Session().registered()) {
      String id;
      try (Session bob = new Session().registered()) {
        id = bob.key.id();
        String largest = "\u0001".repeat(16 << 10);
        assertThat(ann.send(id, largest).statusCode()).isEqualTo(204);
        JsonNode signal = bob.next("signal");
        assertThat(signal.path("from").asString()).isEqualTo(ann.key.id());
        assertThat(signal.path("data").asString()).isEqualTo(largest);
        assertProblem(ann.send(id, "é".repeat(8 << 10) + "x"), 413);
        assertProblem(ann.send("../tokens/1", ""), 400);
      }
      Await.await().until(() -> ann.send(id, "").statusCode() == 404);
      assertThat(ann.send(id, "").body()).contains("has not registered, or has left");
    }
  }

  @Test
  void aProofIsValidOnceAndOnlyForItsSessionAndKey() throws Exception {
    try (Session ann = new Session();
        Session replay = new Session();
        Session thief = new Session();
        Session zeros = new Session()) {
      WebRtcJson.Proof proof = ann.key.prove(ann.secret, ann.challenge);
      String stolen = proof.publicKey();
      String own = thief.key.prove(thief.secret, thief.challenge).signature();
      String zero = Base64.getEncoder().encodeToString(new byte[64]);

      assertProblem(register(new WebRtcJson.Proof(replay.secret, stolen, proof.signature())), 403);
      assertProblem(register(new WebRtcJson.Proof(thief.secret, stolen, own)), 403);
      assertProblem(register(new WebRtcJson.Proof(zeros.secret, stolen, zero)), 403);
      assertProblem(thief.send(ann.key.id(), ""), 410);
      assertProblem(register(Map.of("session", ann.secret)), 400);
      assertProblem(ann.send(ann.key.id(), ""), 409);
      assertThat(register(proof).statusCode()).isEqualTo(204);
      assertProblem(register(proof), 409);
    }
  }

  @Test
  void signallingRequiresRoleAndPrefixAndHidesDirectory() throws Exception {
    for (String other : List.of(createToken("read", "webrtc"), createToken("publish", "shop"))) {
      assertProblem(GatewayFixture.send(at("/v1/webrtc/events", other)), 403);
      assertProblem(post("/v1/webrtc/register", other, Map.of()), 403);
      assertProblem(post("/v1/webrtc/signals", other, Map.of()), 403);
    }
    try (Session ann = new Session().registered()) {
      String key = ".kringle/webrtc/" + ann.key.id();
      assertThat(node.store().get(key).await().isPresent()).isTrue();
      assertProblem(GatewayFixture.send(at("/v1/kv/" + key, admin)), 403);
      assertProblem(GatewayFixture.send(at("/v1/kv/" + key, admin).DELETE()), 403);
      assertProblem(GatewayFixture.send(at("/v1/services/.kringle%2Fwebrtc", admin)), 409);
    }
  }

  @Test
  void aClientNodeStartsButTurnsBrowsersAway() {
    try (Kringle client =
        Kringle.builder()
            .client()
            .seeds(node.endpoint())
            .http("127.0.0.1:0")
            .set("webrtc.enabled", true)
            .startAndWait()) {
      URI events =
          URI.create("http://" + client.httpEndpoint().orElseThrow() + "/v1/webrtc/events");
      HttpResponse<String> response = GatewayFixture.send(HttpRequest.newBuilder(events));
      assertProblem(response, 503);
      assertThat(response.body()).contains("must use a member");
    }
  }

  @Test
  void javaScriptModuleNeedsNoTokenAndSignallingIsOffByDefault() {
    assertThat(GatewayFixture.send(at("/webrtc/kringle-webrtc.js", "none")).body())
        .contains("export async function join");
    assertProblem(GatewayFixture.send(at("/webrtc/..%2Fmeters.properties", "none")), 404);
    try (Kringle plain = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      URI events = URI.create("http://" + plain.httpEndpoint().orElseThrow() + "/v1/webrtc/events");
      HttpResponse<String> response = GatewayFixture.send(HttpRequest.newBuilder(events));
      assertProblem(response, 404);
      assertThat(response.body()).contains("kringle.webrtc.enabled");
    }
  }
}
