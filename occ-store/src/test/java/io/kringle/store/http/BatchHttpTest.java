package io.kringle.store.http;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Batches: each operation with a condition and a result of its own. */
@Tag("integration")
final class BatchHttpTest extends GatewayFixture {
  private static HttpResponse<String> batch(String operations) {
    return send(batch(node, operations));
  }

  private static HttpRequest.Builder batch(Kringle to, String operations) {
    return HttpRequest.newBuilder(
            URI.create("http://" + to.httpEndpoint().orElseThrow() + "/v1/kv:batch"))
        .POST(BodyPublishers.ofString("{\"operations\":[" + operations + "]}"));
  }

  private static JsonNode results(String operations) {
    HttpResponse<String> answer = send(batch(node, operations).header("Kringle-Results", "each"));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return json(answer).path("results");
  }

  @Test
  void aBatchOfTooManyOperationsIsRefusedAsAWhole() {
    String reads =
        IntStream.range(0, 4_096)
            .mapToObj(i -> "{\"get\":\"many-" + i + "\"}")
            .collect(joining(","));

    HttpResponse<String> answer = batch(reads + ",{\"put\":\"one-more\",\"value\":\"x\"}");

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("up to 4096 operations, had 4097");
    assertThat(results("{\"get\":\"one-more\"}").path(0).path("status").asInt()).isEqualTo(404);
    assertThat(results(reads)).hasSize(4_096);
  }

  @Test
  void eachOperationGetsSameStatusAsIndividualCall() {
    put("/v1/kv/batch-old", "old");
    put("/v1/kv/batch-gone", "x");

    JsonNode written =
        results(
            "{\"put\":\"batch-new\",\"value\":\"ü\",\"ifAbsent\":true},"
                + "{\"put\":\"batch-old\",\"base64\":\"AP8=\",\"ifVersion\":1,\"contentType\":\"a/b\"},"
                + "{\"delete\":\"batch-gone\"},{\"delete\":\"batch-never\"},"
                + "{\"get\":\"batch-none\"}");

    assertThat(written.toString())
        .isEqualTo(
            "[{\"key\":\"batch-new\",\"status\":201,\"version\":1},"
                + "{\"key\":\"batch-old\",\"status\":200,\"version\":2},"
                + "{\"key\":\"batch-gone\",\"status\":204,\"version\":2},"
                + "{\"key\":\"batch-never\",\"status\":404,\"version\":0},"
                + "{\"key\":\"batch-none\",\"status\":404,\"version\":0}]");
    assertThat(
            results(
                    "{\"get\":\"batch-old\"},{\"put\":\"batch-new\",\"value\":\"\",\"ifVersion\":9},"
                        + "{\"put\":\"batch-gone\",\"value\":\"\",\"ifPresent\":true},"
                        + "{\"delete\":\"batch-never\",\"ifVersion\":3}")
                .toString())
        .isEqualTo(
            "[{\"key\":\"batch-old\",\"status\":200,\"version\":2,\"contentType\":\"a/b\","
                + "\"base64\":\"AP8=\"},"
                + "{\"key\":\"batch-new\",\"status\":412,\"version\":1},"
                + "{\"key\":\"batch-gone\",\"status\":412,\"version\":2},"
                + "{\"key\":\"batch-never\",\"status\":412,\"version\":0}]");
    assertThat(get("/v1/kv/batch-new").body()).isEqualTo("ü");
  }

  @Test
  void invalidKeyFailsOnlyItsOwnOperation() {
    String tooLong = "k".repeat(1_025);

    JsonNode results =
        results(
            "{\"put\":\""
                + tooLong
                + "\",\"value\":\"\"},{\"get\":\""
                + tooLong
                + "2\"},"
                + "{\"put\":\"batch-beside\",\"value\":\"\"}");

    assertThat(results.get(0).path("status").asInt()).isEqualTo(400);
    assertThat(results.get(0).path("type").asString()).isEqualTo("urn:kringle:invalid");
    assertThat(results.get(1).path("status").asInt()).isEqualTo(400);
    assertThat(results.get(2).path("status").asInt()).isEqualTo(201);
  }

  @Test
  void failsIfAnOperationFailsAndTellsWhetherOthersWereWritten() {
    String invalid = "{\"put\":\"" + "k".repeat(1_025) + "\",\"value\":\"\"}";

    HttpResponse<String> partial = batch(invalid + ",{\"put\":\"batch-part\",\"value\":\"\"}");

    assertProblem(partial, 504);
    assertThat(json(partial).path("detail").asString())
        .startsWith("1 of 2 keys failed, and 1 were written");
    assertThat(json(partial).path("results").findValuesAsString("status"))
        .containsExactly("400", "201");
    assertProblem(batch(invalid + ",{\"get\":\"batch-part\"}"), 400);
  }

  @Test
  void succeedsDespiteAbsentKeysAndFailedConditions() {
    HttpResponse<String> answer =
        batch("{\"get\":\"absent-1\"},{\"put\":\"absent-2\",\"value\":\"\",\"ifPresent\":true}");

    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(json(answer).findValuesAsString("status")).containsExactly("404", "412");
  }

  @Test
  void refusesAnUnknownKindOfResults() {
    assertProblem(send(batch(node, "").header("Kringle-Results", "some")), 400);
  }

  @Test
  void readsBeyondResponseSizeLimitGet413() {
    byte[] large = "x".repeat(900_000).getBytes(StandardCharsets.UTF_8);
    List<String> keys = IntStream.range(0, 20).mapToObj(i -> "large-" + i).toList();
    try (Kringle alone = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      keys.forEach(key -> alone.store().put(key, large).toCompletableFuture().join());
      String reads = keys.stream().map("{\"get\":\"%s\"}"::formatted).collect(joining(","));

      JsonNode results = json(send(batch(alone, reads))).path("results");

      assertThat(results).hasSize(20);
      assertThat(results.get(17).path("value").asString()).hasSize(large.length);
      assertThat(results.get(18).path("status").asInt()).isEqualTo(413);
      assertThat(results.get(18).path("detail").asString()).contains("another batch");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"get\":\"a\"},{\"get\":\"a\"} | operations[2] repeats the key 'a'",
        "{\"get\":\"a\",\"put\":\"b\"} | operations[1] must have exactly one of",
        "{\"put\":\"a\"} | operations[1] must have either 'value' or 'base64'",
        "{\"put\":\"a\",\"base64\":\"?\"} | operations[1].base64 is not valid Base64",
        "{\"put\":\"a\",\"value\":\"\\ud800\"} | operations[1].value has an unpaired surrogate",
        "{\"put\":\"a\",\"value\":7} | operations[1].value must be a string",
        "{\"put\":\"a\",\"value\":\"\",\"ttl\":\"7\"} | operations[1].ttl must be a duration",
        "{\"put\":\"a\",\"value\":\"\",\"tll\":\"7s\"} | unknown field 'operations[1].tll'",
        "{\"delete\":\"a\",\"ifVersion\":-1} | operations[1].ifVersion must not be negative",
        "{\"delete\":\"a\",\"ifVersion\":1,\"ifPresent\":true} | operations[1] may have only one",
        "7 | operations[1] must be an object",
        "{\"delete\":\"a\",\"ifVersion\":\"1\"} | operations[1].ifVersion must be an integer",
        "{\"delete\":\"a\",\"ifVersion\":1.5} | operations[1].ifVersion must be an integer",
        "{\"delete\":\"a\",\"ifAbsent\":1} | operations[1].ifAbsent must be true or false",
        "{\"delete\":\"a\",\"ifVersion\":null} | the body must be a JSON object without null",
        "{\"delete\":\"a\",\"ttl\":\"1s\"} | operations[1]: value, base64, ttl",
        "{\"get\":\"a\",\"ifVersion\":1} | operations[1]: conditions apply only"
      })
  void aMalformedBatchIsRefusedAsAWhole(String operations, String reason) {
    HttpResponse<String> answer = batch("{\"put\":\"batch-not\",\"value\":\"x\"}," + operations);

    assertProblem(answer, 400);
    assertThat(json(answer).path("detail").asString()).startsWith(reason);
    assertProblem(get("/v1/kv/batch-not"), 404);
  }
}
