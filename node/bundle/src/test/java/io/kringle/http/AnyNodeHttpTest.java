package io.kringle.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleTopics;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Route;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** A client sends each request to another node, as it does behind a balancer. */
@Tag("integration")
final class AnyNodeHttpTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<Kringle> NODES = new ArrayList<>();

  private int turn;

  @BeforeAll
  static void start() {
    NODES.add(Kringle.builder().http("127.0.0.1:0").startAndWait());
    while (NODES.size() < 3) {
      NODES.add(
          Kringle.builder().http("127.0.0.1:0").seeds(NODES.get(0).endpoint()).startAndWait());
    }
    EntityType<byte[], byte[]> type = EntityType.of("echo", byte[].class, byte[].class);
    for (Kringle node : NODES) {
      node.services().service("echo").deduplicated(Duration.ofHours(1)).handle(body -> body);
      node.entities()
          .register(
              DurableEntity.of(
                  type,
                  byte[].class,
                  new byte[0],
                  (state, command, effect) -> effect.persist(command).reply(command)));
    }
  }

  @AfterAll
  static void stop() {
    NODES.forEach(Kringle::close);
  }

  private HttpRequest.Builder next(String path, String... headers) {
    Kringle node = NODES.get(turn++ % NODES.size());
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path));
    return headers.length == 0 ? request : request.headers(headers);
  }

  /** Apostrophes in the body stand for quotation marks. */
  private HttpResponse<String> send(String line, String body, String... headers) {
    String[] words = line.split(" ", 2);
    return GatewayFixture.send(
        next(words[1], headers).method(words[0], BodyPublishers.ofString(body.replace('\'', '"'))));
  }

  private HttpResponse<String> once(String key, String line, String body) {
    return send(line, body, "Idempotency-Key", key);
  }

  /** Sends a request to each node, and returns the response, which must always be the same. */
  private JsonNode thrice(int status, String key, String line, String body) {
    HttpResponse<String> first = once(key, line, body);
    for (int i = 0; i < 2; i++) {
      HttpResponse<String> again = once(key, line, body);
      assertThat(again.statusCode()).as(again.body()).isEqualTo(status);
      assertThat(again.body()).isEqualTo(first.body());
      assertThat(again.headers().firstValue("ETag")).isEqualTo(first.headers().firstValue("ETag"));
    }
    assertThat(first.statusCode()).isEqualTo(status);
    return GatewayFixture.json(first);
  }

  private String value(String key) {
    return send("GET /v1/kv/" + key, "").body();
  }

  @Test
  void anIncrementCountsOnce() {
    thrice(200, "a", "POST /v1/counters/visits", "");
    thrice(200, "b", "POST /v1/counters/visits", "");

    assertThat(once("a", "POST /v1/counters/visits", "").body()).contains("\"value\":1");
    assertThat(value("visits")).isEqualTo("2");
  }

  @Test
  void aConditionalPutDoesNotConflictWithItself() {
    for (int i = 0; i < 3; i++) {
      assertThat(
              send("PUT /v1/kv/new", "x", "Idempotency-Key", "k", "If-None-Match", "*")
                  .statusCode())
          .isEqualTo(201);
    }
  }

  @Test
  void aRepeatedDeleteSparesALaterValue() {
    send("PUT /v1/kv/gone", "old");
    thrice(204, "k", "DELETE /v1/kv/gone", "");
    send("PUT /v1/kv/gone", "new");

    assertThat(once("k", "DELETE /v1/kv/gone", "").statusCode()).isEqualTo(204);
    assertThat(value("gone")).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 12})
  void aTransactionCommitsOnce(int keys) {
    String puts =
        IntStream.range(0, keys)
            .mapToObj(i -> "{'put': 'tx%s-%s', 'value': 'v'}".formatted(keys, i))
            .collect(Collectors.joining(","));
    String condition = "'if': [{'key': 'tx%s-0', 'version': 0}], ".formatted(keys);

    thrice(200, "checked", "POST /v1/transactions", "{" + condition + "'then': [" + puts + "]}");
    thrice(200, "blind", "POST /v1/transactions", "{'then': [" + puts + "]}");
    thrice(412, "late", "POST /v1/transactions", "{" + condition + "'then': [" + puts + "]}");

    assertThat(GatewayFixture.tag(send("GET /v1/kv/tx" + keys + "-0", ""))).isEqualTo("\"2\"");
  }

  @Test
  void aRepeatedTransactionDoesNotPassLaterValuesOffAsItsReads() {
    String pop = "{'then': [{'get': 'top'}, {'delete': 'top'}]}";
    send("PUT /v1/kv/top", "first");
    assertThat(once("k", "POST /v1/transactions", pop).body()).contains("first");
    send("PUT /v1/kv/top", "second");

    assertThat(GatewayFixture.json(once("k", "POST /v1/transactions", pop)).findValues("status"))
        .map(JsonNode::asInt)
        .containsExactly(410, 204);
    assertThat(value("top")).isEqualTo("second");
  }

  @Test
  void aLeaseIsGrantedOnceAndItsHolderCanReleaseItTwice() {
    long token = thrice(201, "k", "POST /v1/leases/cron?ttl=1m", "").path("token").asLong();

    assertThat(once("other", "POST /v1/leases/cron?ttl=1m", "").statusCode()).isEqualTo(409);
    assertThat(once("k", "POST /v1/leases/cron?ttl=1m&holder=eve", "").statusCode()).isEqualTo(400);
    thrice(204, "r", "DELETE /v1/leases/cron/" + token, "");

    assertThat(once("k", "POST /v1/leases/cron?ttl=1m", "").statusCode())
        .as("a late copy")
        .isEqualTo(409);
    assertThat(once("next", "POST /v1/leases/cron?ttl=1m", "").statusCode()).isEqualTo(201);
  }

  @Test
  void aTaskIsAddedOnceEvenIfItWasCancelledMeanwhile() {
    String id = thrice(201, "k", "POST /v1/queues/mail/tasks", "ann").path("id").asString();
    send("DELETE /v1/queues/mail/tasks/" + id, "");

    assertThat(thrice(201, "k", "POST /v1/queues/mail/tasks", "ann").path("id").asString())
        .isEqualTo(id);
    thrice(
        200,
        "many",
        "POST /v1/queues/mail/tasks:batch",
        "{'tasks': [{'value': 'a'}, {'value': 'b'}]}");
    assertThat(GatewayFixture.json(send("GET /v1/queues/mail", "")).path("waiting").asInt())
        .isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "PUT /v1/kv/reused | one | two",
        "POST /v1/queues/reused/tasks | one | two",
        "POST /v1/topics/reused | one | two",
        "POST /v1/services/echo/reused | one | two",
        "POST /v1/entities/echo/reused | one | two",
        "POST /v1/transactions | {'then': [{'put': 'r', 'value': '1'}]} | {'then': [{'put': 'r',"
            + " 'value': '2'}]}"
      })
  void aKeyThatIsReusedForAnotherBodyIsRejected(String line, String first, String second) {
    assertThat(once("k", line, first).statusCode()).isLessThan(300);

    HttpResponse<String> reused = once("k", line, second);

    assertThat(reused.statusCode()).isEqualTo(400);
    assertThat(reused.body()).contains(RequestKey.REUSED);
    assertThat(once("k", line, first).statusCode()).isLessThan(300);
  }

  @Test
  void aReusedKeyFailsOnlyItsOwnMessageOfABatch() {
    String batch =
        "{'messages': [{'key': 'a', 'value': '1'}, {'key': 'a', 'value': '2'}, {'key': 'b',"
            + " 'value': '3'}]}";

    for (int i = 0; i < 2; i++) {
      JsonNode results = GatewayFixture.json(send("POST /v1/topics/mixed/batch", batch));

      assertThat(results.findValues("status")).map(JsonNode::asInt).containsExactly(202, 400, 202);
      assertThat(results.findValues("sequence")).map(JsonNode::asInt).containsExactly(1, 2);
    }
  }

  @Test
  void javaSharesItsKeysWithHttp() {
    once("k", "POST /v1/topics/shared", "one");
    KringleTopics topics = NODES.get(0).topics();

    assertThat(topics.publishOnce("shared", "k", Bytes.utf8("one").array()).await().sequence())
        .isEqualTo(1);
    assertThatThrownBy(topics.publishOnce("shared", "k", new byte[1])::await)
        .hasMessageContaining(RequestKey.REUSED);
  }

  @Test
  void everyRouteThatChangesSomethingHonoursTheKeyOrRejectsIt() {
    Set<String> honouring = new TreeSet<>();
    for (Route route : RouteTable.ROUTES) {
      if (route.signature().headers().contains(IdempotencyKey.HEADER)) {
        honouring.add(route.id());
      } else if (!route.method().name().equals("GET")) {
        String path = route.path().toString().replaceAll("\\{[^}]*}", "1");
        assertThat(once("k", route.method() + " " + path, "").body())
            .as(route.id())
            .contains("does not support Idempotency-Key");
      }
    }

    assertThat(honouring)
        .contains(
            "putRecord",
            "deleteRecord",
            "incrementCounter",
            "batchRecords",
            "transact",
            "acquireLease",
            "acquireFromPool",
            "releaseLease",
            "enqueueTask",
            "enqueueTasks",
            "publish");
  }

  @Test
  void resultsMayGoToAnyNode() throws IOException {
    try (Events work =
        new Events(next("/v1/queues/jobs/work?concurrency=3", "Kringle-Program", "shop/1.4"))) {
      String answers = work.next().path("answers").asString();
      send(
          "POST /v1/queues/jobs/tasks:batch",
          "{'tasks': [{'value': 'a'}, {'value': 'b'}, {'value': 'c'}]}");
      List<String> ids =
          List.of(
              work.next().path("id").asString(),
              work.next().path("id").asString(),
              work.next().path("id").asString());

      for (String id : ids) {
        assertThat(send("POST " + answers + "/" + id, "done").statusCode()).isEqualTo(204);
      }
      for (Kringle node : NODES) {
        assertThat(send("POST " + answers + "/1", "").statusCode()).isEqualTo(404);
        assertThat(send("POST /v1/work/" + node.id() + "-" + new UUID(0, 0) + "/1", "").body())
            .contains("urn:kringle:unknown-stream");
      }
      assertThat(send("PUT /v1/work/" + "0".repeat(40) + "-" + new UUID(0, 0), "").body())
          .contains("urn:kringle:unknown-stream");
      assertThat(send("GET /v1/ring/clients", "").body())
          .contains("\"name\":\"http:shop\",\"version\":\"1.4\"");

      assertThat(send("DELETE " + answers, "").statusCode()).isEqualTo(204);
      assertThat(work.next().toString()).contains("\"event\":\"ended\"", "\"reconnect\":false");
    }
  }

  @Test
  void aNodeListsTheUrlsOfAll() {
    assertThat(GatewayFixture.json(send("GET /v1/gateways", "")).path("urls"))
        .map(JsonNode::asString)
        .containsExactlyInAnyOrderElementsOf(
            NODES.stream().map(node -> "http://" + node.httpEndpoint().orElseThrow()).toList());
  }

  @Test
  void aBatchOfMessagesKeepsItsOrderAndItsKeys() {
    String batch = "{'messages': [{'value': 'a', 'key': '1'}, {'base64': 'AP8=', 'key': '2'}]}";

    for (int i = 0; i < 2; i++) {
      assertThat(
              GatewayFixture.json(send("POST /v1/topics/news/batch", batch)).findValues("sequence"))
          .map(JsonNode::asInt)
          .containsExactly(1, 2);
    }
  }

  @Test
  void aWatchResumesOnAnyNodeWithTheChangesSince() throws IOException {
    IntStream.range(0, 20).forEach(i -> send("PUT /v1/kv/w/" + i, "old"));
    String id;
    try (Events watch = new Events(next("/v1/watch?prefix=w/"))) {
      assertThat(watch.untilCurrent()).hasSize(20);
      id = watch.lastId;
    }
    send("PUT /v1/kv/w/3", "new");
    send("DELETE /v1/kv/w/4", "");

    for (int i = 0; i < NODES.size(); i++) {
      try (Events watch = new Events(next("/v1/watch?prefix=w/", "Last-Event-ID", id))) {
        assertThat(watch.untilCurrent()).containsExactlyInAnyOrder("put w/3", "deleted w/4");
      }
    }
    try (Events watch = new Events(next("/v1/watch?prefix=w/", "Last-Event-ID", "0"))) {
      assertThat(watch.untilCurrent()).hasSize(20).startsWith("reset ");
    }
    for (String damaged : List.of("7", "!", id.substring(4), "AAAA" + id.substring(4))) {
      assertThat(send("GET /v1/watch?prefix=w/", "", "Last-Event-ID", damaged).body())
          .contains("urn:kringle:invalid-resume-id");
    }
    assertThat(send("GET /v1/watch?prefix=x/", "", "Last-Event-ID", id).statusCode())
        .isEqualTo(400);
  }

  @Test
  void oneNodeServesFiveHundredWatchersOfAPrefix() throws IOException {
    List<Events> watches = new ArrayList<>();
    try {
      while (watches.size() < 500) {
        turn = 0;
        watches.add(new Events(next("/v1/watch?prefix=many/")));
      }
      for (Events watch : watches) {
        watch.untilCurrent();
      }

      send("PUT /v1/kv/many/a", "x");

      for (Events watch : watches) {
        assertThat(watch.next().path("key").asString()).isEqualTo("many/a");
      }
    } finally {
      for (Events watch : watches) {
        watch.close();
      }
    }
  }

  private static final class Events implements Closeable {
    private final BufferedReader lines;
    private String lastId = "";

    Events(HttpRequest.Builder request) {
      HttpResponse<InputStream> response =
          Await.join(
              GatewayFixture.CLIENT.sendAsync(request.build(), BodyHandlers.ofInputStream()));
      assertThat(response.statusCode()).isEqualTo(200);
      lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    }

    /** Returns the data of the next event, with its type and the last id. */
    JsonNode next() throws IOException {
      String type = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String value = line.substring(line.indexOf(' ') + 1);
        lastId = line.startsWith("id: ") ? value : lastId;
        type = line.startsWith("event: ") ? value : type;
        if (line.startsWith("data: ")) {
          return ((ObjectNode) JSON.readTree(value)).put("event", type).put("id", lastId);
        }
      }
      throw new AssertionError("the stream has ended");
    }

    List<String> untilCurrent() throws IOException {
      List<String> seen = new ArrayList<>();
      for (JsonNode event = next();
          !event.path("event").asString().equals("current");
          event = next()) {
        seen.add(event.path("event").asString() + " " + event.path("key").asString());
      }
      return seen;
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }
}
