package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What nodes that need tokens answer to callers with, without, and with the wrong one. */
@Tag("long")
final class AccessHttpTest {
  private static final HttpClient CLIENT = GatewayFixture.CLIENT;

  @TempDir static Path directory;

  /** With a data directory, and so with a token of its own. */
  private static Kringle first;

  /** Without one: it takes the tokens of the ring. */
  private static Kringle second;

  private static String local;

  @BeforeAll
  static void start() throws IOException {
    first = start(directory.resolve("first"));
    second =
        Kringle.builder()
            .http("127.0.0.1:0")
            .seeds(first.endpoint())
            .set("http-gateway.access", "tokens")
            .startAndWait();
    local = Files.readString(directory.resolve("first/admin-token")).strip();
  }

  private static Kringle start(Path data, String... seeds) {
    return Kringle.builder()
        .http("127.0.0.1:0")
        .data(data)
        .seeds(seeds)
        .set("http-gateway.access", "tokens")
        .startAndWait();
  }

  @AfterAll
  static void stop() {
    second.close();
    first.close();
  }

  private static HttpRequest.Builder at(Kringle node, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
        .timeout(Await.LIMIT);
  }

  private static HttpRequest.Builder by(String token, Kringle node, String path) {
    return at(node, path).header("Authorization", "Bearer " + token);
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    return Await.join(CLIENT.sendAsync(request.build(), BodyHandlers.ofString()));
  }

  private static int status(String token, Kringle node, String path) {
    return send(by(token, node, path)).statusCode();
  }

  private static JsonNode json(HttpResponse<String> response) {
    try {
      return new ObjectMapper().readTree(response.body());
    } catch (JacksonException notJson) {
      throw new AssertionError(response.body(), notJson);
    }
  }

  private static JsonNode create(String body) {
    HttpResponse<String> made =
        send(by(local, first, "/v1/tokens").POST(BodyPublishers.ofString(body)));
    assertThat(made.statusCode()).as(made.body()).isEqualTo(201);
    return json(made);
  }

  private static String token(String roles, String rest) {
    return create("{\"name\": \"test\", \"roles\": [" + roles + "]" + rest + "}")
        .path("token")
        .asString();
  }

  private static void assertUnauthorized(HttpResponse<String> response) {
    GatewayFixture.assertProblem(response, 401);
    assertThat(response.headers().firstValue("WWW-Authenticate")).contains("Bearer");
  }

  @Test
  void rejectsCallUnlessTokenIsInBearerHeader() {
    String token = token("\"read\"", "");

    assertUnauthorized(send(at(first, "/v1/kv/a")));
    assertUnauthorized(send(at(first, "/v1/kv/a?access_token=" + token)));
    assertUnauthorized(send(at(first, "/v1/kv/a").header("Cookie", "token=" + token)));
    assertUnauthorized(send(at(first, "/v1/kv/a").header("Authorization", "Basic " + token)));
    assertThat(status(token, first, "/v1/kv/a")).isEqualTo(404);
    assertThat(status(token, first, "/v1/kv/a?access_token=" + token)).isEqualTo(400);
  }

  @Test
  void rejectsDuplicateAuthorizationHeader() {
    String token = token("\"read\"", "");

    GatewayFixture.assertProblem(
        send(by(token, first, "/v1/kv/a").header("Authorization", "Bearer " + token)), 400);
    assertUnauthorized(send(by(token + ", Bearer " + token, first, "/v1/kv/a")));
  }

  @Test
  void everyNodeEnforcesTokenRolesAndPrefixes() {
    String token = token("\"read\", \"write\"", ", \"keys\": [\"shop/\"]");

    for (Kringle node : List.of(first, second)) {
      assertThat(send(by(token, node, "/v1/kv/shop/1").PUT(BodyPublishers.ofString("x"))))
          .returns(true, answer -> answer.statusCode() < 300);
      assertThat(status(token, node, "/v1/kv/shop/1")).isEqualTo(200);
      assertThat(status(token, node, "/v1/kv?prefix=shop/")).isEqualTo(200);
      assertThat(json(send(by(token, node, "/v1/kv/other"))).path("detail").asString())
          .isEqualTo("the token 'test' permits keys that begin with 'shop/', not 'other'");
      for (String path :
          List.of("/v1/kv", "/v1/watch?prefix=sho", "/v1/ring", "/v1/tokens", "/metrics")) {
        GatewayFixture.assertProblem(send(by(token, node, path)), 403);
      }
    }
  }

  @Test
  void aBatchIsRefusedForOneOperationThatIsNotAllowed() {
    String token = token("\"read\", \"write\"", ", \"keys\": [\"batch/\"]");
    String good = "{\"put\": \"batch/1\", \"value\": \"x\"}";
    String bad = "{\"get\": \"other\"}";
    String reserved = "{\"get\": \".kringle/tokens/1\"}";

    GatewayFixture.assertProblem(batch(token, good + "," + bad), 403);
    assertThat(status(token, first, "/v1/kv/batch/1")).isEqualTo(404);
    assertThat(batch(token, good).statusCode()).isEqualTo(200);
    GatewayFixture.assertProblem(batch(local, good + "," + reserved), 403);
  }

  private static HttpResponse<String> batch(String token, String operations) {
    return send(
        by(token, first, "/v1/kv:batch")
            .POST(BodyPublishers.ofString("{\"operations\": [" + operations + "]}")));
  }

  @Test
  void aTransactionNeedsThePrefixOfEveryKey() {
    String token = token("\"read\", \"write\"", ", \"keys\": [\"tx/\"]");
    String put = "{'put': 'tx/1', 'value': 'x'}";

    for (String other :
        List.of("{'get': 'other'}", "{'delete': 'other'}", "{'put': 'other', 'value': ''}")) {
      GatewayFixture.assertProblem(transact(token, "", put + "," + other), 403);
    }
    GatewayFixture.assertProblem(transact(token, "{'key': 'other', 'version': 0}", put), 403);
    GatewayFixture.assertProblem(transact(local, "{'key': '.kringle/a', 'version': 0}", put), 403);
    assertThat(status(token, first, "/v1/kv/tx/1")).isEqualTo(404);
    assertThat(transact(token, "{'key': 'tx/2', 'version': 0}", put).statusCode()).isEqualTo(200);
  }

  @Test
  void aTransactionNeedsTheRoleOfEveryOperationAndCondition() {
    String reader = token("\"read\"", "");
    String writer = token("\"write\"", "");
    String absent = "{'key': 'roles/1', 'version': 0}";
    String put = "{'put': 'roles/1', 'value': 'x'}";

    GatewayFixture.assertProblem(transact(reader, "", put), 403);
    GatewayFixture.assertProblem(transact(reader, "", "{'delete': 'roles/1'}"), 403);
    GatewayFixture.assertProblem(transact(writer, "", put + ", {'get': 'roles/1'}"), 403);
    GatewayFixture.assertProblem(transact(writer, absent, "{'delete': 'roles/2'}"), 403);
    assertThat(transact(reader, absent, "{'get': 'roles/2'}").statusCode()).isEqualTo(200);
    assertThat(transact(writer, absent, put).statusCode()).isEqualTo(200);
    assertThat(transact(writer, absent, put).body()).contains("failed").doesNotContain("\"x\"");
  }

  private static String limitedTo(String prefix) {
    return token(
        "\"read\", \"write\", \"publish\"",
        ", \"keys\": [\"%s\"], \"topics\": [\"%s\"]".formatted(prefix, prefix));
  }

  @Test
  void indexNeedsATokenForItsWholeMap() {
    String whole = limitedTo("indexed/");
    String part = limitedTo("indexed/ann");
    String index = "/v1/indexes/indexed/i";
    String fields = "{\"fields\": [{\"path\": \"v\", \"type\": \"text\"}]}";
    for (String token : List.of(part, whole)) {
      List<HttpRequest.Builder> requests =
          List.of(
              by(token, first, index).PUT(BodyPublishers.ofString(fields)),
              by(token, first, index + "/query").POST(BodyPublishers.ofString("{}")),
              by(token, first, index + "/mismatches"),
              by(token, first, "/v1/indexes?map=indexed"));
      assertThat(requests)
          .map(request -> send(request).statusCode())
          .containsOnly(token.equals(whole) ? 200 : 403);
    }

    assertThat(json(send(by(part, first, "/v1/indexes"))).path("indexes")).isEmpty();
    assertThat(json(send(by(whole, first, "/v1/indexes"))).path("indexes")).hasSize(1);
    GatewayFixture.assertProblem(send(by(part, first, index).DELETE()), 403);
  }

  @Test
  void effectNeedsATokenForItsTopic() {
    String token = limitedTo("sent");
    String put = "{'put': 'sent/1', 'value': 'x'}, ";

    GatewayFixture.assertProblem(
        transact(token, "", put + "{'publish': 'other', 'value': 'x'}"), 403);
    GatewayFixture.assertProblem(
        transact(token, "", put + "{'enqueue': 'other', 'value': 'x'}"), 403);
    assertThat(status(token, first, "/v1/kv/sent/1")).isEqualTo(404);
  }

  private static HttpResponse<String> transact(String token, String conditions, String then) {
    String body = "{'if': [" + conditions + "], 'then': [" + then + "]}";
    return send(
        by(token, first, "/v1/transactions")
            .POST(BodyPublishers.ofString(body.replace('\'', '"'))));
  }

  @Test
  void tokenRecordsAreHiddenFromKeyValueApi() {
    String id = create("{\"name\": \"seen\", \"roles\": [\"read\"]}").path("id").asString();
    String key = ".kringle/tokens/" + id;

    assertThat(Await.join(first.store().get(key)).isPresent()).isTrue();
    for (String path :
        List.of("/v1/kv/" + key, "/v1/kv?prefix=.kringle/", "/v1/watch?key=" + key)) {
      GatewayFixture.assertProblem(send(by(local, first, path)), 403);
    }
    GatewayFixture.assertProblem(send(by(local, first, "/v1/kv/" + key).DELETE()), 403);
    assertThat(send(by(local, first, "/v1/kv?prefix=.kr")).body()).doesNotContain(id);
    assertThat(send(by(local, first, "/v1/kv")).body()).doesNotContain(id);
    String listed = send(by(local, first, "/v1/tokens")).body();
    assertThat(listed).contains(id, "seen").doesNotContain("hash", "kringle_");
  }

  /** The body comes while the node asks the ring for the token, and must wait for its reader. */
  @Test
  void largeBodyArrivesIntactWhileTokenIsLookedUp() {
    byte[] value = new byte[800 << 10];
    value[value.length - 1] = 1;
    for (int i = 0; i < 5; i++) {
      String token = token("\"write\", \"read\"", "");

      assertThat(
              send(by(token, second, "/v1/kv/large").PUT(BodyPublishers.ofByteArray(value)))
                  .statusCode())
          .isLessThan(300);
      assertThat(Await.join(second.store().get("large")).value()).contains(value);
    }
  }

  @Test
  void revocationRejectsTokenOnAllNodesAndClosesItsStreams() throws IOException {
    JsonNode made = create("{\"name\": \"brief\", \"roles\": [\"read\"]}");
    String token = made.path("token").asString();
    HttpResponse<InputStream> stream =
        Await.join(
            CLIENT.sendAsync(
                by(token, second, "/v1/watch?prefix=x").build(), BodyHandlers.ofInputStream()));
    assertThat(stream.statusCode()).isEqualTo(200);
    String path = "/v1/tokens/" + made.path("id").asString();

    assertThat(send(by(local, first, path).DELETE()).statusCode()).isEqualTo(204);
    assertUnauthorized(send(by(token, first, "/v1/kv/a")));
    assertThat(send(by(local, first, path).DELETE()).statusCode()).isEqualTo(404);
    assertThat(new String(stream.body().readAllBytes(), StandardCharsets.UTF_8))
        .contains("event: current");
    assertUnauthorized(send(by(token, second, "/v1/kv/a")));
  }

  @Test
  void anExpiredTokenIsRefused() {
    String token = token("\"read\"", ", \"expires\": \"1s\"");

    Await.await().until(() -> status(token, second, "/v1/kv/a") == 401);
    assertThat(status(token("\"read\"", ", \"expires\": \"1h\""), second, "/v1/kv/a"))
        .isEqualTo(404);
  }

  @Test
  void localAdminTokenWorksOnlyOnItsOwnNode() throws IOException {
    Path file = directory.resolve("first/admin-token");

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(status(local, first, "/v1/ring")).isEqualTo(200);
    assertUnauthorized(send(by(local, second, "/v1/ring")));
  }

  @Test
  void healthProbesNeedNoTokenButHideDetailsWithoutOne() {
    assertThat(json(send(at(first, "/livez"))).propertyNames())
        .containsExactly("status", "live", "ready");
    assertThat(send(at(first, "/readyz")).statusCode()).isLessThan(600);
    assertUnauthorized(send(at(first, "/healthz")));
    assertThat(status(token("\"monitor\"", ""), first, "/metrics")).isEqualTo(200);
  }

  @Test
  void malformedTokenRequestIsBadRequest() {
    for (String body :
        List.of(
            "{\"roles\": [\"read\"]}",
            "{\"name\": \"a b\", \"roles\": [\"read\"]}",
            "{\"name\": \"a\"}",
            "{\"name\": \"a\", \"roles\": [\"dance\"]}",
            "{\"name\": \"a\", \"roles\": [\"read\"], \"keys\": \"x\"}",
            "{\"name\": \"a\", \"roles\": [\"read\"], \"keys\": [1]}",
            "{\"name\": \"a\", \"roles\": [\"read\"], \"expires\": \"soon\"}",
            "{\"name\": \"a\", \"roles\": [\"read\"], \"key\": []}")) {
      GatewayFixture.assertProblem(
          send(by(local, first, "/v1/tokens").POST(BodyPublishers.ofString(body))), 400);
    }
  }

  @Test
  void throttlesAddressAfterBadTokensButAdmitsKnownGoodTokens() throws IOException {
    try (Kringle node = start(directory.resolve("guessed"))) {
      String own = Files.readString(directory.resolve("guessed/admin-token")).strip();
      String start = own.substring(0, own.length() - 4);
      for (int i = 0; i < 10; i++) {
        assertUnauthorized(send(by(start + i + "xyz", node, "/v1/ring")));
      }
      HttpResponse<String> refused = send(by(start + "wxyz", node, "/v1/ring"));

      GatewayFixture.assertProblem(refused, 429);
      assertThat(Integer.parseInt(refused.headers().firstValue("Retry-After").orElseThrow()))
          .isBetween(1, 60);
      assertThat(status(own, node, "/v1/ring")).isEqualTo(200);
    }
  }

  @Test
  void nonLoopbackHttpRequiresTokensAndExplainsSetup() throws IOException {
    assertThatThrownBy(() -> Kringle.builder().http("0.0.0.0:0").startAndWait())
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("set kringle.data (--data DIR)")
        .hasMessageNotContaining("\n");
    Path data = directory.resolve("wide");
    try (Kringle wide = Kringle.builder().http("0.0.0.0:0").data(data).startAndWait()) {
      String port = wide.httpEndpoint().orElseThrow().replaceAll(".*:", "");
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/ring")).build();
      assertThat(Await.join(CLIENT.sendAsync(request, BodyHandlers.discarding())).statusCode())
          .isEqualTo(401);
    }
    Files.writeString(data.resolve("admin-token"), "secret");
    assertThatThrownBy(() -> Kringle.builder().http("0.0.0.0:0").data(data).startAndWait())
        .hasMessageContaining("admin-token contains no valid token; delete it")
        .hasMessageNotContaining("secret");
  }
}
