package io.kringle.caches.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleCache;
import io.kringle.KringleCaches;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Caches over HTTP. */
@Tag("integration")
final class CachesHttpTest extends GatewayFixture {
  record Price(int cents) {}

  private static void store(String path, String value) {
    HttpResponse<String> response = put("/v1/caches/" + path, value);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
  }

  @Test
  void httpAndJavaShareTheEntriesOfACache() {
    KringleCache<Price> prices = node.caches().cache("prices", Price.class);

    store("prices/fruit/apple", "{\"cents\":7}");
    prices.put("fruit/pear", new Price(9)).await();

    assertThat(prices.get("fruit/apple").await()).contains(new Price(7));
    HttpResponse<String> pear = get("/v1/caches/prices/fruit%2Fpear");
    assertThat(pear.body()).isEqualTo("{\"cents\":9}");
    assertThat(pear.headers().firstValue("Content-Type")).contains("application/json");
    assertThat(delete("/v1/caches/prices/fruit/pear").statusCode()).isEqualTo(204);
    assertProblem(get("/v1/caches/prices/fruit/pear"), 404);
    assertThat(delete("/v1/caches/prices/fruit/pear").statusCode()).isEqualTo(204);
  }

  @Test
  void aValueIsReturnedByteForByteAndNeverAsAWebPage() {
    byte[] value = {-1, 0, -128};
    send(at("/v1/caches/raw/binary").PUT(BodyPublishers.ofByteArray(value)));
    put("/v1/caches/raw/page", "<script></script>", "Content-Type", "text/html");
    store("raw/empty", "");

    var binary = CLIENT.sendAsync(at("/v1/caches/raw/binary").build(), BodyHandlers.ofByteArray());
    assertThat(Await.join(binary).body()).isEqualTo(value);
    assertThat(get("/v1/caches/raw/page").headers().firstValue("Content-Type"))
        .contains("text/plain; charset=UTF-8");
    assertThat(get("/v1/caches/raw/empty").statusCode()).isEqualTo(200);
  }

  @Test
  void anEntryExpiresAfterItsTimeToLive() {
    store("timed/long?ttl=1h", "x");
    store("timed/short?ttl=1ms", "x");

    Await.await().until(() -> get("/v1/caches/timed/short").statusCode() == 404);
    assertThat(get("/v1/caches/timed/long").body()).isEqualTo("x");
  }

  @Test
  void theListingHasSizesAndHitRates() {
    store("listed-read/a?max-bytes=1000000", "x".repeat(1_000));
    store("listed-unread/a", "x");
    List.of("a", "a", "a", "b").forEach(key -> get("/v1/caches/listed-read/" + key));

    JsonNode caches = json(get("/v1/caches?prefix=listed")).path("caches");

    assertThat(caches.findValuesAsString("name")).containsExactly("listed-read", "listed-unread");
    assertThat(caches.at("/0/entries").asLong()).isEqualTo(1);
    assertThat(caches.at("/0/bytes").asLong()).isBetween(1_000L, 2_000L);
    assertThat(caches.findValuesAsString("maxBytes")).containsExactly("1000000");
    assertThat(caches.findValuesAsString("hitRate")).containsExactly("0.75", "0.0");
    assertProblem(get("/v1/caches?prefix=" + "x".repeat(KringleCaches.MAX_NAME_BYTES + 1)), 400);
  }

  @Test
  void onlyAnExplicitRequestClearsACache() {
    List.of("doomed/a", "doomed/b", "doomed-not/a").forEach(path -> store(path, "x"));

    for (String withoutKey : List.of("", "/", "/?all", "?all=false")) {
      assertProblem(delete("/v1/caches/doomed" + withoutKey), 400);
    }

    assertThat(delete("/v1/caches/doomed?all").body()).contains("\"removed\":2");
    assertProblem(get("/v1/caches/doomed/a"), 404);
    assertThat(get("/v1/caches/doomed-not/a").body()).isEqualTo("x");
  }

  @Test
  void aValueThatCannotBeStoredIsRejectedWithItsReason() {
    String largest = "x".repeat(KringleCaches.MAX_VALUE_BYTES);
    store("large/a", largest);

    assertProblem(put("/v1/caches/large/a", largest + "x"), 413);
    assertProblem(put("/v1/caches/large/a", "x", "Content-Encoding", "gzip"), 415);
    assertProblem(put("/v1/caches/small/a?max-bytes=1000", "x".repeat(2_000)), 507);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c/k?ttl=0s", "c/k?ttl=9999d", "c/k?max-bytes=0", "a%2Fb/k", "/k", "c/"})
  void aMalformedWriteIsRejected(String path) {
    assertProblem(put("/v1/caches/" + path, "x"), 400);
  }
}
