package io.kringle.http;

import static io.kringle.fixtures.GatewayFixture.assertProblem;
import static io.kringle.fixtures.GatewayFixture.json;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.route.Route;
import io.kringle.testkit.Await;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A token learns nothing outside its prefixes, and creates no token that exceeds it. */
@Tag("long")
final class TokenScopeHttpTest {
  private static final String SECRET = "secret";

  @TempDir static Path directory;
  private static Kringle node;
  private static String root;

  /** Has every role, for names that start with "de". */
  private static String limited;

  @BeforeAll
  static void start() throws IOException {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .data(directory)
            .set("http-gateway.access", "tokens")
            .startAndWait();
    root = Files.readString(directory.resolve("admin-token")).strip();
    limited = token(root, ", 'keys': ['de'], 'topics': ['de']");
    for (String name : List.of("demo", SECRET)) {
      for (int i = 0; i < 8; i++) {
        succeed("PUT", "/v1/kv/" + name + i, name);
        token(root, "");
      }
      succeed("POST", "/v1/topics/dead-letters%2Fcrew%2F" + name, name);
      succeed("POST", "/v1/queues/" + name + "/tasks", name);
      succeed("PUT", "/v1/queues/" + name + "/schedules/" + name + "?every=1h", name);
      succeed("PUT", "/v1/sagas/" + name + "/" + name, name);
      succeed("POST", "/v1/leases/" + name + "?ttl=1h", "");
      succeed("PUT", "/v1/caches/" + name + "/key", name);
      node.entities()
          .register(
              DurableEntity.of(
                  EntityType.of(name, Long.class, Long.class),
                  Long.class,
                  0L,
                  (state, same, effect) -> effect.reply(same)));
      succeed("PUT", "/v1/pools/" + name + "/resources/" + name, "");
      node.singletons().run(name, 1, slot -> () -> {});
      Await.await().until(() -> !node.singletons().list(name, "", 1).await().isEmpty());
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static HttpRequest request(String token, String method, String path, String body) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
        .header("Authorization", "Bearer " + token)
        .method(method, BodyPublishers.ofString(body))
        .build();
  }

  private static HttpResponse<String> send(String token, String method, String path, String body) {
    return Await.join(
        GatewayFixture.CLIENT.sendAsync(
            request(token, method, path, body), BodyHandlers.ofString()));
  }

  private static HttpResponse<Stream<String>> open(String token, String path) {
    return Await.join(
        GatewayFixture.CLIENT.sendAsync(request(token, "GET", path, ""), BodyHandlers.ofLines()));
  }

  private static void succeed(String method, String path, String body) {
    assertThat(send(root, method, path, body).statusCode()).as(path).isBetween(200, 204);
  }

  private static HttpResponse<String> create(String creator, String fields) {
    String body = "{'name': 't', 'roles': ['admin']" + fields + "}";
    return send(creator, "POST", "/v1/tokens", body.replace('\'', '"'));
  }

  private static String token(String creator, String fields) {
    return json(create(creator, fields)).required("token").asString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/leases", "/v1/pools", "/v1/singletons", "/v1/caches"})
  void leasesAndCachesAreListedOnlyUnderAPermittedPrefix(String list) {
    assertThat(send(root, "GET", list, "").body()).contains(SECRET);
    assertThat(send(limited, "GET", list + "?prefix=d", "").statusCode()).isEqualTo(403);
    assertThat(send(limited, "GET", list + "?prefix=de", "").body())
        .contains("demo")
        .doesNotContain(SECRET);
  }

  @Test
  void streamsOnASharedConnectionNeedTheirOwnPermission() {
    try (Stream<String> lines = open(limited, "/v1/streams").body()) {
      Iterator<String> data = lines.filter(line -> line.startsWith("data: ")).iterator();
      String path = data.next().replaceAll(".*\"(/v1/streams/.*)\".*", "$1");
      String change = "{\"changes\": [{\"stream\": %d, \"open\": \"%s\"}]}";

      assertProblem(send(root, "POST", path, change.formatted(1, "/v1/topics/secret")), 404);
      int stream = 0;
      for (String denied :
          List.of("/v1/topics/secret", "/v1/watch?prefix=s", "/v1/watch?prefix=")) {
        send(limited, "POST", path, change.formatted(++stream, denied));
        assertThat(data.next()).as(denied).contains("\"status\":403");
      }
      send(limited, "POST", path, change.formatted(++stream, "/v1/watch?key=demo1"));
      assertThat(data.next()).contains("demo1");
    }
  }

  @Test
  void entitiesAreGuardedAndListedByTheNameOfTheirType() {
    assertThat(send(limited, "POST", "/v1/entities/demo/other", "1").body()).isEqualTo("1");
    assertProblem(send(limited, "POST", "/v1/entities/secret/demo", "1"), 403);
    assertThat(send(root, "GET", "/v1/entities", "").body()).contains(SECRET);
    assertThat(send(limited, "GET", "/v1/entities", "").body())
        .contains("demo")
        .doesNotContain(SECRET);
  }

  @Test
  void aCacheIsGuardedByItsNameAndNotByItsKeys() {
    assertThat(send(limited, "PUT", "/v1/caches/demo/other", "").statusCode()).isEqualTo(204);
    assertProblem(send(limited, "PUT", "/v1/caches/secret/demo", ""), 403);
    assertProblem(send(token(root, ", 'keys': ['de']"), "GET", "/v1/caches/demo/demo", ""), 403);
  }

  @Test
  void topicsAreListedOnlyUnderAPermittedPrefix() {
    // The name of the last topic begins with a permitted prefix, but it holds another's messages.
    for (String topic : List.of("demo", SECRET, "dead-letters%2Fgroup%2F" + SECRET)) {
      assertThat(send(root, "POST", "/v1/topics/" + topic, "x").statusCode()).isEqualTo(202);
    }
    Await.await()
        .untilAsserted(() ->
            assertThat(send(root, "GET", "/v1/topics?prefix=de", "").body())
                .contains("demo", SECRET));
    assertThat(send(limited, "GET", "/v1/topics", "").statusCode()).isEqualTo(403);
    assertThat(send(limited, "GET", "/v1/topics?prefix=de", "").body())
        .contains("demo")
        .doesNotContain(SECRET);
  }

  @Test
  void noRouteRevealsANameOutsideThePrefixes() {
    for (String list : List.of("/v1/queues", "/v1/schedules", "/v1/sagas")) {
      Await.await()
          .untilAsserted(() -> assertThat(send(root, "GET", list, "").body()).contains(SECRET));
      assertThat(send(limited, "GET", list, "").body()).contains("demo");
    }
    for (Route route : RouteTable.ROUTES) {
      if (route.method().equals(HttpMethod.GET) && !route.isStream()) {
        String path = route.path().toString().replaceAll("\\{[^}]+}", "demo");
        assertThat(send(limited, "GET", path, "").body()).as(path).doesNotContain(SECRET);
      }
    }
  }

  @Test
  void aBlobIsReachedOnlyThroughAPermittedName() {
    String own =
        json(send(limited, "POST", "/v1/blobs?name=demo", "own")).required("id").asString();
    String other = json(send(root, "POST", "/v1/blobs?name=other", "x")).required("id").asString();
    succeed("PUT", "/v1/blob-names/" + SECRET + "?id=" + own, "");

    assertThat(send(limited, "GET", "/v1/blobs/demo", "").body()).isEqualTo("own");
    assertThat(send(limited, "GET", "/v1/blobs/" + own + "/status", "").body())
        .contains("demo")
        .doesNotContain(SECRET);
    assertThat(send(limited, "POST", "/v1/blobs?name=demo", "own").body()).doesNotContain(SECRET);
    // The last id is unknown, and begins with the permitted prefix.
    for (String blob : List.of(SECRET, other, "de".repeat(32))) {
      assertProblem(send(limited, "GET", "/v1/blobs/" + blob, ""), 403);
      assertProblem(send(limited, "GET", "/v1/blobs/" + blob + "/status", ""), 403);
      assertProblem(send(limited, "POST", "/v1/blobs/" + blob + "/push", ""), 403);
      assertProblem(send(limited, "PUT", "/v1/blob-names/demo?id=" + blob, ""), 403);
    }
    assertProblem(send(limited, "POST", "/v1/blobs", "unnamed"), 403);
    assertProblem(send(limited, "POST", "/v1/blobs?name=other", "overwritten"), 403);
  }

  @Test
  void aTokenLearnsItsOwnPrefixes() {
    JsonNode caller = json(send(limited, "GET", "/v1/whoami", ""));

    assertThat(caller.path("open").asBoolean(true)).isFalse();
    assertThat(caller.path("keys")).extracting(JsonNode::asString).containsExactly("de");
  }

  @Test
  void aCursorRevealsNoKeyOutsideThePrefix() {
    assertThat(cursors(limited, "de", 8)).noneMatch(cursor -> cursor.contains(SECRET));
  }

  @Test
  void aCursorRevealsNoReservedKey() {
    assertThat(cursors(root, "", 16)).noneMatch(cursor -> cursor.contains(".kringle"));
  }

  @Test
  void noStartKeyOrCursorLeadsOutOfThePrefix() {
    String foreign =
        json(send(root, "GET", "/v1/kv:keys?limit=1&prefix=secret", ""))
            .required("next")
            .asString();
    for (String list : List.of("/v1/kv", "/v1/kv:keys")) {
      for (String start : List.of("from=secret", "from=.kringle/", "after=" + foreign)) {
        HttpResponse<String> page = send(limited, "GET", list + "?prefix=de&" + start, "");
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).doesNotContain(SECRET, ".kringle");
      }
      assertProblem(send(limited, "GET", list + "?from=de", ""), 403);
    }
    assertThat(send(limited, "DELETE", "/v1/kv?prefix=de&after=" + foreign, "").body())
        .contains("\"deleted\":0");
  }

  @Test
  void countsAndDeletesStayWithinThePrefixAndSpareReservedKeys() {
    assertThat(json(send(limited, "GET", "/v1/kv:count?prefix=de", "")).path("count").asLong())
        .isEqualTo(8);
    assertThat(json(send(root, "GET", "/v1/kv:count", "")).path("count").asLong()).isEqualTo(16);
    for (String prefix : List.of("", "d", SECRET)) {
      assertProblem(send(limited, "GET", "/v1/kv:count?prefix=" + prefix, ""), 403);
      assertProblem(send(limited, "DELETE", "/v1/kv?prefix=" + prefix, ""), 403);
    }
    assertProblem(send(root, "GET", "/v1/kv:count?prefix=.kringle/", ""), 403);
    assertProblem(send(root, "DELETE", "/v1/kv?prefix=.kringle/", ""), 403);
    assertThat(send(root, "DELETE", "/v1/kv?prefix=.kringle", "").body()).contains("\"deleted\":0");
  }

  /** Scans one record at a time, and returns the decoded cursors. */
  private static List<String> cursors(String token, String prefix, int expectedRecords) {
    List<String> cursors = new ArrayList<>();
    List<String> keys = new ArrayList<>();
    String first = "/v1/kv?limit=1&prefix=" + prefix;
    JsonNode page = json(send(token, "GET", first, ""));
    keys.addAll(page.findValuesAsString("key"));
    while (page.has("next")) {
      String next = page.path("next").asString();
      cursors.add(
          new String(
              Base64.getUrlDecoder().decode(next.substring(next.indexOf('.') + 1)), ISO_8859_1));
      page = json(send(token, "GET", first + "&after=" + next, ""));
      keys.addAll(page.findValuesAsString("key"));
    }
    assertThat(keys).hasSize(expectedRecords).doesNotHaveDuplicates();
    return cursors;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dead-letters%2Fcrew%2Fsecret",
        "dead-letters%2Fdemo%2Fsecret",
        "dead-letters%2Fcrew%2Fdead-letters%2Fcrew%2Fsecret",
        "dead-letters%2Fde00000000000000000000000000000000000000"
      })
  void everyTopicRouteRejectsTheDeadLettersOfAnotherTopic(String topic) {
    for (Route route : RouteTable.ROUTES) {
      if (route.path().segments().contains("{topic}")) {
        String path =
            route.path().toString().replace("{topic}", topic).replaceAll("\\{[^}]+}", "x");
        HttpRequest request = request(limited, route.method().name(), path, "");
        HttpResponse<Stream<String>> response =
            Await.join(GatewayFixture.CLIENT.sendAsync(request, BodyHandlers.ofLines()));
        response.body().close();
        assertThat(response.statusCode()).as(path).isEqualTo(403);
      }
    }
  }

  @Test
  void deadLettersFollowTheirTopicButAQueueOfThatNameDoesNot() {
    String token = token(root, ", 'topics': ['secret']");
    String name = "dead-letters%2Fcrew%2Fsecret";

    try (Stream<String> events = open(token, "/v1/topics/" + name + "?from=oldest").body()) {
      assertThat(events.anyMatch("data: secret"::equals)).isTrue();
    }
    assertProblem(send(token, "GET", "/v1/queues/" + name, ""), 403);
  }

  @Test
  void theWorkStreamOfAnotherServiceIsNotFound() {
    try (Stream<String> events = open(root, "/v1/services/secret").body()) {
      String greeting = events.filter(line -> line.contains("/v1/work/")).findFirst().orElseThrow();
      String stream = greeting.replaceAll(".*(/v1/work/[0-9a-f-]+).*", "$1");

      assertProblem(send(limited, "DELETE", stream, ""), 404);
      assertThat(send(limited, "POST", stream + "/1", "").body()).contains("no such stream");
      succeed("DELETE", stream, "");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"[]", "['']", "['a', '']", "{}", "{'a': 'b'}", "null", "''", "[[]]", "[null]"})
  void emptyOrMalformedPrefixesAreRejected(String prefixes) {
    assertProblem(create(root, ", 'keys': " + prefixes), 400);
    assertProblem(create(root, ", 'topics': " + prefixes), 400);
    assertProblem(create(root, ", 'keys': ['a'], 'topics': " + prefixes), 400);
  }

  @Test
  void aTokenWithPrefixesCreatesNoToken() {
    assertProblem(create(limited, ""), 403);
    assertProblem(create(limited, ", 'keys': ['d']"), 403);
  }

  @Test
  void aTokenNeverOutlivesItsCreator() {
    JsonNode parent = json(create(root, ", 'expires': '1h'"));
    String creator = parent.path("token").asString();

    assertProblem(create(creator, ", 'expires': '61m'"), 403);
    assertThat(expiry(json(create(creator, "")))).isEqualTo(expiry(parent));
    assertThat(expiry(json(create(creator, ", 'expires': '10m'")))).isBefore(expiry(parent));
  }

  private static Instant expiry(JsonNode token) {
    return Instant.parse(token.path("expires").asString());
  }
}
