package io.kringle.store.http;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Transaction;
import io.kringle.fixtures.GatewayFixture;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Transactions over HTTP. The JSON in these tests has single quotes in place of double ones. */
@Tag("integration")
final class TransactionHttpTest extends GatewayFixture {
  private static HttpRequest.Builder request(String body) {
    return at("/v1/transactions").POST(BodyPublishers.ofString(body.replace('\'', '"')));
  }

  private static HttpResponse<String> transact(String conditions, String then) {
    return send(request("{'if':[" + conditions + "],'then':[" + then + "]}"));
  }

  private static String results(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return text(json(response).path("results"));
  }

  private static String text(JsonNode json) {
    return json.toString().replace('"', '\'');
  }

  private static String repeat(int count, String item) {
    return IntStream.range(0, count).mapToObj(item::formatted).collect(joining(","));
  }

  private static void assertRejected(HttpResponse<String> response, int status, String type) {
    assertProblem(response, status);
    assertThat(json(response).path("type").asString()).isEqualTo("urn:kringle:" + type);
  }

  @Test
  void appliesAllWritesIfAllConditionsHold() {
    put("/v1/kv/all/a", "100");
    put("/v1/kv/all/c", "x");

    HttpResponse<String> response =
        transact(
            "{'key':'all/a','version':1},{'key':'all/b','version':0}",
            "{'put':'all/a','value':'90'},{'put':'all/b','value':'ü','ttl':'1h'},"
                + "{'delete':'all/c'},{'delete':'all/d'}");

    assertThat(results(response))
        .isEqualTo(
            "[{'key':'all/a','status':200,'version':2},{'key':'all/b','status':201,'version':1},"
                + "{'key':'all/c','status':204,'version':0},"
                + "{'key':'all/d','status':404,'version':0}]");
    assertThat(get("/v1/kv/all/a").body()).isEqualTo("90");
    assertThat(get("/v1/kv/all/b").body()).isEqualTo("ü");
    assertThat(json(get("/v1/expiry/all/b")).path("ttlMillis").asLong()).isBetween(1L, 3_600_000L);
    assertProblem(get("/v1/kv/all/c"), 404);
  }

  @Test
  void listsTheFailedConditionsAndWritesNothing() {
    put("/v1/kv/failed/a", "1");
    put("/v1/kv/failed/b", "1");

    HttpResponse<String> response =
        transact(
            "{'key':'failed/c','version':3},{'key':'failed/b','version':1},"
                + "{'key':'failed/a','version':0}",
            "{'put':'failed/b','value':'2'}");

    assertProblem(response, 412);
    assertThat(text(json(response).path("failed")))
        .isEqualTo(
            "[{'key':'failed/a','version':0,'currentVersion':1},"
                + "{'key':'failed/c','version':3,'currentVersion':0}]");
    assertThat(get("/v1/kv/failed/b").body()).isEqualTo("1");
  }

  @Test
  void aDeletedKeyHasVersionZero() {
    put("/v1/kv/deleted", "1");
    delete("/v1/kv/deleted");

    assertThat(results(send(request("{'then':[{'get':'deleted'}]}"))))
        .isEqualTo("[{'key':'deleted','status':404,'version':0}]");
    assertThat(results(send(request("{'if':[{'key':'deleted','version':0}]}")))).isEqualTo("[]");
  }

  @Test
  void aGetSeesTheWritesBeforeIt() {
    put("/v1/kv/own/a", "old");
    put("/v1/kv/own/b", "old");

    HttpResponse<String> response =
        transact(
            "",
            "{'get':'own/a'},{'put':'own/a','base64':'AP8=','contentType':'a/b'},{'get':'own/a'},"
                + "{'delete':'own/b'},{'get':'own/b'}");

    assertThat(results(response))
        .isEqualTo(
            "[{'key':'own/a','status':200,'version':1,'value':'old'},"
                + "{'key':'own/a','status':200,'version':2},"
                + "{'key':'own/a','status':200,'version':2,'contentType':'a/b','base64':'AP8='},"
                + "{'key':'own/b','status':204,'version':0},"
                + "{'key':'own/b','status':404,'version':0}]");
    assertThat(results(transact("", "{'get':'own/a'}")))
        .isEqualTo(
            "[{'key':'own/a','status':200,'version':2,'contentType':'a/b','base64':'AP8='}]");
  }

  @Test
  void oneFencedWriteRejectsTheTransaction() {
    put("/v1/kv/fenced/b", "1", StoreJson.FENCE_HEADER, "5");
    String body = "{'then':[{'put':'fenced/a','value':'2'},{'put':'fenced/b','value':'2'}]}";

    assertRejected(send(request(body).header(StoreJson.FENCE_HEADER, "4")), 412, "fenced");
    assertProblem(send(request(body).header(StoreJson.FENCE_HEADER, "0")), 400);
    assertProblem(get("/v1/kv/fenced/a"), 404);
    assertThat(send(request(body).header(StoreJson.FENCE_HEADER, "6")).statusCode()).isEqualTo(200);
    assertThat(json(get("/v1/fences/fenced/b")).path("fence").asLong()).isEqualTo(6);
  }

  @Test
  void needsOneToSixtyFourKeys() {
    String puts = repeat(Transaction.MAX_KEYS, "{'put':'many/%d','value':''}");

    assertRejected(send(request("{}")), 400, "invalid");
    assertRejected(transact("{'key':'one-more','version':0}", puts), 400, "invalid");
    assertProblem(get("/v1/kv/many/0"), 404);
    assertThat(json(transact("", puts)).path("results")).hasSize(Transaction.MAX_KEYS);
  }

  @Test
  void namesTheLimitOfAnOrderingKeyThatIsTooLong() {
    String headers = "{'ordering-key':'" + "k".repeat(600) + "'}";

    HttpResponse<String> response =
        transact("", "{'publish':'events','value':'1','headers':" + headers + "}");

    assertProblem(response, 400);
    assertThat(response.body()).contains("headers is invalid", "512 bytes");
  }

  @Test
  void rejectsAnOversizedOrCompressedRequest() {
    String value = "x".repeat(Transaction.MAX_VALUE_BYTES + 1);

    assertRejected(transact("", "{'put':'large','value':'" + value + "'}"), 413, "too-large");
    assertProblem(send(request("{}").header("Content-Encoding", "gzip")), 415);
  }

  @Test
  void writesNothingIfTheResponseWouldBeTooLarge() {
    byte[] value = new byte[900_000];
    IntStream.range(0, 19).forEach(i -> node.store().put("huge/" + i, value).await());

    HttpResponse<String> response =
        transact("", "{'put':'huge/new','value':''}," + repeat(19, "{'get':'huge/%d'}"));

    assertRejected(response, 413, "too-large");
    assertProblem(get("/v1/kv/huge/new"), 404);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'key':'a'}              | {'get':'a'} | if[0].version must be an integer
          {'version':1}            | {'get':'a'} | if[0].key must be a string
          {'key':'a','version':-1} | {'get':'a'} | if[0].version must not be negative
          {'key':'','version':1}   | {'get':'a'} | the key '' is empty
          {'key':'a','version':1},{'key':'a','version':2} | {'get':'a'} | if[1] repeats the key 'a'
          "" | {'get':'a'},{'get':'a'}           | then[2] repeats an earlier get of 'a'
          "" | {'get':'bad'},{'get':'bad'}       | then[2] repeats an earlier get of 'bad'
          "" | {'delete':'bad'}                  | the transaction writes the key 'bad' twice
          "" | {'get':'a','put':'b'}             | then[1] must have exactly one of
          "" | {'put':'a','base64':'?'}          | then[1].base64 is not valid Base64
          "" | {'put':'a','value':'','ttl':'0s'} | a time to live must be
          "" | {'delete':'a','ifVersion':1}      | unknown field 'then[1].ifVersion'
          """)
  void aMalformedTransactionWritesNothing(String conditions, String then, String reason) {
    HttpResponse<String> response = transact(conditions, "{'put':'bad','value':'x'}," + then);

    assertProblem(response, 400);
    assertThat(json(response).path("detail").asString()).startsWith(reason);
    assertProblem(get("/v1/kv/bad"), 404);
  }
}
