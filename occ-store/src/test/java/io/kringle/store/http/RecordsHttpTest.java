package io.kringle.store.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.route.PercentEncoding;
import io.kringle.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Records: values, versions, conditions, types and pages. */
@Tag("integration")
final class RecordsHttpTest extends GatewayFixture {
  @BeforeAll
  public static void start() {
    start(Kringle.builder().set("store.max-value", "1 KiB"));
  }

  @Test
  void aRecordIsCreatedReadReplacedDeletedAndCreatedAgain() {
    HttpResponse<String> never = get("/v1/kv/life");
    assertProblem(never, 404);
    assertThat(never.headers().firstValue("ETag")).isEmpty();

    HttpResponse<String> created = put("/v1/kv/life", "one");
    assertThat(created.statusCode()).isEqualTo(201);
    assertThat(tag(created)).isEqualTo("\"1\"");

    HttpResponse<String> replaced = put("/v1/kv/life", "two");
    assertThat(replaced.statusCode()).isEqualTo(200);
    assertThat(tag(replaced)).isEqualTo("\"2\"");

    HttpResponse<String> read = get("/v1/kv/life");
    assertThat(read.statusCode()).isEqualTo(200);
    assertThat(read.body()).isEqualTo("two");
    assertThat(tag(read)).isEqualTo("\"2\"");

    assertThat(delete("/v1/kv/life").statusCode()).isEqualTo(204);
    HttpResponse<String> deleted = get("/v1/kv/life");
    assertProblem(deleted, 404);
    assertThat(tag(deleted)).isEqualTo("\"3\"");
    HttpResponse<String> twice = delete("/v1/kv/life");
    assertProblem(twice, 404);
    assertThat(tag(twice)).isEqualTo("\"3\"");

    HttpResponse<String> again = put("/v1/kv/life", "three");
    assertThat(again.statusCode()).isEqualTo(201);
    assertThat(tag(again)).isEqualTo("\"4\"");
  }

  @Test
  void headIsGetWithoutTheBody() {
    put("/v1/kv/head", "12345");

    HttpResponse<String> head = send(at("/v1/kv/head").method("HEAD", BodyPublishers.noBody()));

    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.body()).isEmpty();
    assertThat(tag(head)).isEqualTo("\"1\"");
    assertThat(head.headers().firstValue("Content-Length")).contains("5");
    for (String path : List.of("/v1/kv?prefix=head", "/v1/kv/none", "/nowhere")) {
      assertThat(
              send(at(path).method("HEAD", BodyPublishers.noBody()))
                  .headers()
                  .firstValue("Content-Length"))
          .as(path)
          .isEqualTo(get(path).headers().firstValue("Content-Length"))
          .isPresent();
    }
    assertThat(send(at("/v1/kv/none").method("HEAD", BodyPublishers.noBody())).statusCode())
        .isEqualTo(404);
  }

  @Test
  void failedPreconditionReturnsCurrentEtag() {
    put("/v1/kv/condition", "one");
    put("/v1/kv/condition", "two");

    HttpResponse<String> stale = put("/v1/kv/condition", "x", "If-Match", "\"1\"");
    assertProblem(stale, 412);
    assertThat(tag(stale)).isEqualTo("\"2\"");
    HttpResponse<String> absent = put("/v1/kv/condition", "x", "If-None-Match", "*");
    assertProblem(absent, 412);
    assertThat(tag(absent)).isEqualTo("\"2\"");
    assertProblem(delete("/v1/kv/condition", "If-Match", "\"1\""), 412);
    assertProblem(put("/v1/kv/condition-none", "x", "If-Match", "*"), 412);
    assertProblem(put("/v1/kv/condition", "x", "If-Match", "\"7\", \"8\""), 412);

    assertThat(get("/v1/kv/condition").body()).isEqualTo("two");
  }

  @Test
  void aConditionThatHoldsLetsTheWriteThrough() {
    assertThat(put("/v1/kv/holds", "1", "If-None-Match", "*").statusCode()).isEqualTo(201);
    assertThat(put("/v1/kv/holds", "2", "If-Match", "\"1\"").statusCode()).isEqualTo(200);
    assertThat(put("/v1/kv/holds", "3", "If-Match", "*").statusCode()).isEqualTo(200);
    assertThat(put("/v1/kv/holds", "4", "If-Match", "\"9\",\"3\"").statusCode()).isEqualTo(200);
    assertThat(delete("/v1/kv/holds", "If-Match", "\"4\"").statusCode()).isEqualTo(204);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"2\"", "W/\"2\"", "\"x\", W/\"2\", \"7\"", "*"})
  void matchingIfNoneMatchReturns304(String tags) {
    String key = "/v1/kv/" + PercentEncoding.encode("cached " + tags);
    put(key, "one");
    put(key, "two");
    for (String path : List.of(key, key + "?stale-ok")) {
      HttpResponse<String> read = send(at(path).header("If-None-Match", tags));
      assertThat(read.statusCode()).isEqualTo(304);
      assertThat(read.body()).isEmpty();
      assertThat(tag(read)).isEqualTo("\"2\"");
    }
    HttpResponse<String> head =
        send(at(key).header("If-None-Match", tags).method("HEAD", BodyPublishers.noBody()));
    assertThat(head.statusCode()).isEqualTo(304);
  }

  @Test
  void conditionalGetReturnsValueWhenPreconditionHolds() {
    put("/v1/kv/fresh", "one");
    assertThat(send(at("/v1/kv/fresh").header("If-None-Match", "\"7\", \"x\"")).body())
        .isEqualTo("one");
    assertThat(send(at("/v1/kv/fresh").header("If-Match", "\"7\", \"1\"")).body()).isEqualTo("one");
    assertThat(send(at("/v1/kv/fresh").header("If-Match", "*")).body()).isEqualTo("one");
    assertThat(
            send(at("/v1/kv/fresh")
                    .header("If-None-Match", "\"7\"")
                    .header("If-None-Match", "\"1\""))
                .statusCode())
        .as("a header in two lines is one list")
        .isEqualTo(304);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"7\"", "W/\"1\"", "\"x\", \"2\""})
  void getWithMismatchedIfMatchReturns412(String tags) {
    put("/v1/kv/one-version", "one", "If-None-Match", "*");
    HttpResponse<String> read = send(at("/v1/kv/one-version").header("If-Match", tags));
    assertProblem(read, 412);
    assertThat(tag(read)).isEqualTo("\"1\"");
    assertProblem(send(at("/v1/kv/no-version").header("If-Match", tags)), 404);
    assertProblem(send(at("/v1/kv/one-version").header("If-Match", "1")), 400);
    assertProblem(send(at("/v1/kv/one-version").header("If-None-Match", "1")), 400);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "\"five\"", "\"5\" \"6\"", "W/\"5\"", "\"5", "*, \"5\""})
  void aConditionThatIsNotUnderstoodIsABadRequest(String condition) {
    assertProblem(put("/v1/kv/bad", "x", "If-Match", condition), 400);
    assertProblem(delete("/v1/kv/bad", "If-Match", condition), 400);
  }

  @Test
  void contradictingConditionsAreABadRequest() {
    assertProblem(put("/v1/kv/bad", "x", "If-Match", "\"1\"", "If-None-Match", "*"), 400);
    assertProblem(put("/v1/kv/bad", "x", "If-None-Match", "\"1\""), 400);
    assertProblem(delete("/v1/kv/bad", "If-None-Match", "*"), 400);
  }

  @Test
  void keyIsPercentDecodedRestOfPath() {
    put("/v1/kv/a%2Fb%20%C3%A4", "slash");

    assertThat(node.store().get("a/b ä").toCompletableFuture().join().text()).contains("slash");
    assertThat(get("/v1/kv/a%2fb%20%c3%a4").body()).isEqualTo("slash");
    assertThat(get("/v1/kv/a/b%20%c3%a4").body()).isEqualTo("slash");
    assertProblem(get("/v1/kv/a/b%20%c3%a4/"), 404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/", "/", "//", ".", "..", "../a", "a/../b", "a/./b", "./", "%2F", "+"})
  void dotSegmentsInKeyAreNotResolved(String key) {
    String encoded = PercentEncoding.encode(key);
    assertThat(put("/v1/kv/" + encoded, "value of " + key).statusCode()).isEqualTo(201);

    assertThat(node.store().get(key).toCompletableFuture().join().text())
        .contains("value of " + key);
    assertThat(get("/v1/kv/" + encoded).body()).isEqualTo("value of " + key);
    assertThat(get("/v1/kv/" + encoded.replace("%2F", "/")).body()).isEqualTo("value of " + key);
    assertThat(json(get("/v1/locate/" + encoded)).path("key").asString()).isEqualTo(key);
    assertThat(get("/v1/kv/?stale-ok&key=" + encoded).body()).isEqualTo("value of " + key);
    assertProblem(get("/v1/kv/other?key=" + encoded), 400);
  }

  @Test
  void anEmptyOrOverlongKeyIsABadRequest() {
    assertProblem(get("/v1/kv/"), 400);
    assertProblem(put("/v1/kv/", "x"), 400);
    assertProblem(get("/v1/kv/" + "k".repeat(1025)), 400);
    assertProblem(get("/v1/kv/" + "k".repeat(1024)), 404);
  }

  @Test
  void aValueOverTheLimitIsTooLarge() throws IOException, InterruptedException {
    assertThat(put("/v1/kv/large", "x".repeat(1024)).statusCode()).isEqualTo(201);
    assertProblem(put("/v1/kv/large", "x".repeat(1025)), 413);

    InputStream unknownLength =
        new ByteArrayInputStream("x".repeat(5000).getBytes(StandardCharsets.UTF_8));
    assertProblem(
        send(at("/v1/kv/large").PUT(BodyPublishers.ofInputStream(() -> unknownLength))), 413);
  }

  @Test
  void contentTypeIsGuessedFromValueWhenAbsent() {
    assertThat(typeOf("{\"a\": [1, 2]}")).isEqualTo("application/json");
    assertThat(typeOf("{\"a\": ")).isEqualTo("text/plain; charset=UTF-8");
    assertThat(typeOf("grüezi")).isEqualTo("text/plain; charset=UTF-8");
    assertThat(typeOf("1 2")).isEqualTo("text/plain; charset=UTF-8");
    send(at("/v1/kv/type").PUT(BodyPublishers.ofByteArray(new byte[] {(byte) 0xff, 0, 1})));
    assertThat(get("/v1/kv/type").headers().firstValue("Content-Type"))
        .contains("application/octet-stream");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text/csv",
        "text/html; charset=UTF-8",
        "application/json",
        "image/png",
        "application/octet-stream",
        "application/vnd.kringle.order+xml; v=\"1; 2\"",
        "application/x-www-form-urlencoded"
      })
  void returnsContentTypeGivenOnPut(String type) {
    put("/v1/kv/typed", "{}", "Content-Type", type);

    HttpResponse<String> read = get("/v1/kv/typed");
    assertThat(read.headers().firstValue("Content-Type")).contains(type);
    assertThat(read.headers().firstValue("Content-Security-Policy").orElse("")).contains("sandbox");
    assertThat(send(at("/v1/kv/typed").method("HEAD", BodyPublishers.noBody())).headers())
        .isNotNull()
        .extracting(headers -> headers.firstValue("Content-Type").orElse(""))
        .isEqualTo(type);
    assertThat(get("/v1/kv/typed?stale-ok").headers().firstValue("Content-Type")).contains(type);
    JsonNode listed = json(get("/v1/kv?prefix=typed")).path("records").path(0);
    assertThat(listed.path("contentType").asString()).isEqualTo(type);
    assertThat(node.store().get("typed").toCompletableFuture().join().contentType()).contains(type);

    put("/v1/kv/typed", "{}");
    assertThat(get("/v1/kv/typed").headers().firstValue("Content-Type"))
        .as("nothing is said of the new value")
        .contains("application/json");
    assertThat(json(get("/v1/kv?prefix=typed")).findValue("contentType")).isNull();
  }

  @Test
  void overlongContentTypeIsBadRequest() {
    String type = "text/plain; a=" + "x".repeat(300);
    assertProblem(put("/v1/kv/long-type", "v", "Content-Type", type), 400);
    assertProblem(get("/v1/kv/long-type"), 404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"garbage", "text", "text/", "text/plain; charset=\"utf-8"})
  void malformedContentTypeIsBadRequest(String type) {
    assertProblem(put("/v1/kv/no-type", "v", "Content-Type", type), 400);
    assertProblem(get("/v1/kv/no-type"), 404);
  }

  private static String typeOf(String value) {
    put("/v1/kv/type", value);
    return get("/v1/kv/type").headers().firstValue("Content-Type").orElse("");
  }

  @Test
  void anEncodedBodyIsRefused() {
    assertProblem(put("/v1/kv/zip", "x", "Content-Encoding", "gzip"), 415);
  }

  @Test
  void staleReadIsMarkedByHeader() {
    put("/v1/kv/stale", "one");
    HttpResponse<String> read = get("/v1/kv/stale?stale-ok");
    assertThat(read.statusCode()).isEqualTo(200);
    assertThat(read.body()).isEqualTo("one");
    assertThat(tag(read)).isEqualTo("\"1\"");
    assertThat(read.headers().firstValue("Kringle-Read")).contains("stale");
    assertThat(get("/v1/kv/stale").headers().firstValue("Kringle-Read")).isEmpty();
    assertProblem(get("/v1/kv/stale-never?stale-ok"), 404);
  }

  @Test
  void recordWithTimeToLiveExpires() {
    assertThat(put("/v1/kv/brief?ttl=300ms", "soon gone").statusCode()).isEqualTo(201);
    assertThat(put("/v1/kv/long?ttl=2h", "there").statusCode()).isEqualTo(201);
    Await.await().untilAsserted(() -> assertProblem(get("/v1/kv/brief"), 404));
    assertThat(get("/v1/kv/long").body()).isEqualTo("there");
    assertProblem(put("/v1/kv/brief?ttl=soon", "v"), 400);
    assertProblem(put("/v1/kv/brief?ttl=0s", "v"), 400);
  }

  @Test
  void aScanShowsEachRecordOncePageByPage() {
    for (int i = 0; i < 5; i++) {
      put("/v1/kv/scanned%20" + i, "value " + i);
    }
    send(at("/v1/kv/scanned%20bytes").PUT(BodyPublishers.ofByteArray(new byte[] {-1, 2})));
    List<String> met = new ArrayList<>();
    String after = "";
    do {
      JsonNode page = json(get("/v1/kv?prefix=scanned%20&limit=2" + after));
      for (JsonNode record : page.path("records")) {
        met.add(record.path("key").asString());
        assertThat(record.path("version").asLong()).isEqualTo(1);
        assertThat(record.has("value") ^ record.has("base64")).isTrue();
      }
      after = page.has("next") ? "&after=" + page.path("next").asString() : "";
    } while (!after.isEmpty());
    assertThat(met)
        .containsExactly(
            "scanned 0", "scanned 1", "scanned 2", "scanned 3", "scanned 4", "scanned bytes");
    assertProblem(get("/v1/kv?limit=many"), 400);
    assertProblem(get("/v1/kv?limit=0"), 400);
    assertProblem(get("/v1/kv?after=nowhere"), 400);
  }

  @Test
  void keysAreListedCountedAndDeletedByPrefix() {
    List.of("d", "b", "%C3%A9", "a", "c").forEach(key -> put("/v1/kv/tree/" + key, "value"));
    put("/v1/kv/trees", "value");
    assertThat(json(get("/v1/kv:keys?prefix=tree/&from=tree/c")).path("keys"))
        .extracting(JsonNode::asString)
        .containsExactly("tree/c", "tree/d", "tree/é");
    assertThat(json(get("/v1/kv?prefix=tree/&from=tree/b&limit=1")).findValuesAsString("key"))
        .containsExactly("tree/b");
    assertThat(json(get("/v1/kv:count?prefix=tree/")).path("count").asLong()).isEqualTo(5);
    assertProblem(delete("/v1/kv"), 400);
    assertProblem(delete("/v1/kv?prefix="), 400);
    assertProblem(delete("/v1/kv?prefix=tree/&from=tree/c"), 400);

    JsonNode first = json(delete("/v1/kv?prefix=tree/&limit=2"));
    assertThat(first.path("deleted").asLong()).isEqualTo(2);
    String after = "&after=" + first.required("next").asString();
    assertThat(json(delete("/v1/kv?prefix=tree/&limit=1" + after)).path("deleted").asLong())
        .isEqualTo(1);
    send(at("/v1/fences/tree/d").header("Kringle-Fence", "2").PUT(BodyPublishers.noBody()));
    assertProblem(send(at("/v1/kv?prefix=tree/d").header("Kringle-Fence", "1").DELETE()), 412);
    assertThat(json(delete("/v1/kv?prefix=tree/")).toString()).isEqualTo("{\"deleted\":2}");
    assertThat(get("/v1/kv/trees").statusCode()).isEqualTo(200);
  }

  private static HttpResponse<String> increment(String keyAndQuery, String body) {
    return send(at("/v1/counters/" + keyAndQuery).POST(BodyPublishers.ofString(body)));
  }

  @Test
  void aCounterIsIncrementedOrTheRefusalIsExplained() {
    assertThat(json(increment("hits/a", "")).path("value").asLong()).isEqualTo(1);
    assertThat(json(increment("hits/a?by=-3", "")).path("value").asLong()).isEqualTo(-2);
    assertProblem(increment("hits/a?by=" + Long.MIN_VALUE, ""), 409);
    assertProblem(increment("hits/a?by=9223372036854775808", ""), 400);
    assertProblem(increment("hits/a?by=1.5", ""), 400);
    assertProblem(increment("hits/a", "5"), 400);
    assertProblem(
        send(at("/v1/counters/hits/a").header("If-Match", "\"2\"").POST(BodyPublishers.noBody())),
        400);
    assertThat(get("/v1/kv/hits/a").body()).isEqualTo("-2");
    put("/v1/kv/hits/a", "many");
    assertProblem(increment("hits/a", ""), 409);
  }

  @Test
  void onlyTheFirstIncrementSetsTheTimeToLive() {
    assertProblem(increment("window?ttl=0s", ""), 400);
    increment("window?ttl=1h", "");
    assertThat(json(increment("window?ttl=9h", "")).path("value").asLong()).isEqualTo(2);
    assertThat(json(get("/v1/expiry/window")).path("ttlMillis").asLong()).isBetween(1L, 3_600_000L);
  }

  @Test
  void putKeepsTheExpiryOnRequest() {
    String keeping = "/v1/kv/kept?keep-ttl";
    put("/v1/kv/kept?ttl=1h", "old");
    assertProblem(put(keeping, "new"), 400);
    assertProblem(put(keeping + "&ttl=1h", "new", "If-Match", "\"1\""), 400);

    assertThat(put(keeping, "new", "If-Match", "\"1\"").statusCode()).isEqualTo(200);
    assertThat(get("/v1/kv/kept").body()).isEqualTo("new");
    assertThat(json(get("/v1/expiry/kept")).path("ttlMillis").asLong()).isBetween(1L, 3_600_000L);

    assertThat(put(keeping, "again", "If-Match", tag(delete("/v1/kv/kept"))).statusCode())
        .isEqualTo(201);
    assertThat(json(get("/v1/expiry/kept")).has("ttlMillis")).isFalse();
    assertThat(get("/v1/kv/kept").body()).isEqualTo("again");
  }

  @Test
  void expiryIsReadSetAndRemovedWithoutTheValue() {
    String path = "/v1/expiry/session";
    assertProblem(get(path), 404);
    assertProblem(put(path + "?ttl=1h", ""), 404);
    assertProblem(delete(path), 404);
    put("/v1/kv/session", "data");
    assertProblem(put(path, ""), 400);
    assertProblem(put(path + "?ttl=1h", "", "If-Match", "\"7\""), 412);
    assertThat(tag(put(path + "?ttl=1h", "", "If-Match", "\"1\""))).isEqualTo("\"2\"");
    assertThat(json(get(path)).path("ttlMillis").asLong()).isBetween(1L, 3_600_000L);
    assertProblem(delete(path, "If-Match", "\"1\""), 412);
    assertThat(delete(path).statusCode()).isEqualTo(204);
    assertThat(json(get(path)).has("ttlMillis")).isFalse();
    assertThat(get("/v1/kv/session").body()).isEqualTo("data");
  }
}
