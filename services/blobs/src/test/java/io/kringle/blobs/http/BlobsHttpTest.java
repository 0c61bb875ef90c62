package io.kringle.blobs.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The routes of blobs, on a real node. */
@Tag("integration")
final class BlobsHttpTest extends GatewayFixture {
  private static final String UNKNOWN = "0".repeat(64);

  private static HttpRequest.Builder post(String path, String body) {
    return at(path).POST(BodyPublishers.ofString(body));
  }

  /** Uploads a text, and returns its id. */
  private static String upload(String query, String text) {
    HttpResponse<String> response = send(post("/v1/blobs" + query, text));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    return json(response).required("id").asString();
  }

  private static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElse("");
  }

  @Test
  void aChunkedUploadIsReturnedByIdAndByName() throws IOException, InterruptedException {
    byte[] content = new byte[3_000_001];
    new Random(1).nextBytes(content);
    HttpResponse<String> stored =
        send(
            at("/v1/blobs?name=models/large&copies=1")
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(content))));
    assertThat(json(stored).path("length").asInt()).as(stored.body()).isEqualTo(content.length);
    assertThat(json(stored).path("names")).hasToString("[\"models/large\"]");

    for (String path : List.of(header(stored, "Location"), "/v1/blobs/models%2Flarge")) {
      HttpResponse<byte[]> read = CLIENT.send(at(path).build(), BodyHandlers.ofByteArray());
      assertThat(read.body()).isEqualTo(content);
      assertThat(header(read, "Content-Length")).isEqualTo("3000001");
      assertThat(tag(read)).isEqualTo('"' + json(stored).path("id").asString() + '"');
    }
  }

  @Test
  void anEmptyBlobHasAnEmptyBody() {
    HttpResponse<String> read = send(at("/v1/blobs/" + upload("", "")).header("Range", "bytes=0-"));

    assertThat(read.statusCode()).isEqualTo(200);
    assertThat(header(read, "Content-Length")).isEqualTo("0");
  }

  @Test
  void htmlBlobIsNotServedAsWebPage() {
    HttpResponse<String> stored =
        send(
            post("/v1/blobs", "<html><script>alert(1)</script>")
                .header("Content-Type", "text/html"));

    HttpResponse<String> read = get(header(stored, "Location"));

    assertThat(header(read, "Content-Type")).isEqualTo("application/octet-stream");
    assertThat(header(read, "Content-Disposition")).isEqualTo("attachment");
    assertThat(header(read, "X-Content-Type-Options")).isEqualTo("nosniff");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bytes=2-4                    | 206 | bytes 2-4/10 | 234
          bytes=7-                     | 206 | bytes 7-9/10 | 789
          bytes=-2                     | 206 | bytes 8-9/10 | 89
          bytes=-11                    | 206 | bytes 0-9/10 | 0123456789
          bytes=9-99999999999999999999 | 206 | bytes 9-9/10 | 9
          bytes=10-                    | 416 | bytes */10   |
          bytes=-0                     | 416 | bytes */10   |
          bytes=4-2                    | 200 | ''           | 0123456789
          bytes=0-1,3-4                | 200 | ''           | 0123456789
          lines=1-2                    | 200 | ''           | 0123456789
          """)
  void aRangeSelectsBytes(String range, int status, String contentRange, String body) {
    String path = "/v1/blobs/" + upload("", "0123456789");

    HttpResponse<String> read = send(at(path).header("Range", range));

    assertThat(read.statusCode()).isEqualTo(status);
    assertThat(header(read, "Content-Range")).isEqualTo(contentRange);
    if (body != null) {
      assertThat(read.body()).isEqualTo(body);
    }
  }

  @Test
  void conditionalRequestsFollowNameToNewBlob() {
    String old = '"' + upload("?name=moving", "old text") + '"';
    String path = "/v1/blobs/moving";
    HttpRequest.Builder resume = at(path).headers("Range", "bytes=4-", "If-Range", old);
    assertThat(send(resume).body()).isEqualTo("text");
    assertThat(send(at(path).header("If-None-Match", old)).statusCode()).isEqualTo(304);
    assertThat(send(at(path).header("If-Match", old)).statusCode()).isEqualTo(200);

    upload("?name=moving", "new content");

    assertThat(send(resume).body()).isEqualTo("new content");
    assertThat(send(at(path).header("If-None-Match", old)).statusCode()).isEqualTo(200);
    assertProblem(send(at(path).header("If-Match", old)), 412);
    HttpResponse<String> head = send(at(path).method("HEAD", BodyPublishers.noBody()));
    assertThat(header(head, "Content-Length")).isEqualTo("11");
    assertThat(header(head, "Accept-Ranges")).isEqualTo("bytes");
  }

  @Test
  void anUploadMovesANameOnlyFromTheExpectedId() {
    String first = upload("?name=release", "first");
    upload("?name=release&expected=" + first, "second");

    assertProblem(send(post("/v1/blobs?name=release&expected=" + first, "third")), 409);
    assertThat(get("/v1/blobs/release").body()).isEqualTo("second");
  }

  @Test
  void malformedUploadsAreRejected() {
    assertProblem(send(post("/v1/blobs?copies=17", "x")), 400);
    assertProblem(send(post("/v1/blobs?expected=" + UNKNOWN, "x")), 400);
    assertProblem(send(post("/v1/blobs?name=" + UNKNOWN, "x")), 400);
    assertProblem(send(post("/v1/blobs", "x").header("Content-Encoding", "gzip")), 415);
  }

  @Test
  void namesMoveByCompareAndSet() {
    String one = upload("", "one");
    String two = upload("", "two");
    String path = "/v1/blob-names/app/current";
    assertProblem(get(path), 404);
    assertProblem(put(path, ""), 400);
    assertProblem(put(path + "?id=" + UNKNOWN, ""), 404);

    assertThat(put(path + "?expected=&id=" + one, "").statusCode()).isEqualTo(204);
    assertProblem(put(path + "?expected=&id=" + two, ""), 409);
    assertThat(put(path + "?id=" + two, "").statusCode()).isEqualTo(204);
    assertThat(json(get(path)).path("id").asString()).isEqualTo(two);

    assertProblem(delete(path + "?expected=" + one), 409);
    assertThat(delete(path + "?expected=" + two).statusCode()).isEqualTo(204);
    assertProblem(delete(path), 404);
    assertThat(get("/v1/blobs/" + two).body()).isEqualTo("two");
  }

  @Test
  void aBlobHasALimitedNumberOfNames() {
    String id = upload("", "popular");
    for (int i = 0; i < 32; i++) {
      assertThat(put("/v1/blob-names/alias" + i + "?id=" + id, "").statusCode()).isEqualTo(204);
    }

    assertProblem(put("/v1/blob-names/alias?id=" + id, ""), 413);
  }

  @Test
  void theStatusShowsPiecesAndPins() {
    String path = "/v1/blobs/" + upload("", "pinned");
    assertThat(put(path + "/pin", "").statusCode()).isEqualTo(204);

    JsonNode copy = json(get(path + "/status")).at("/nodes/0");
    assertThat(copy.path("node").asString()).isEqualTo(node.id());
    assertThat(copy.path("bitmap").asString()).isEqualTo("AQ==");
    assertThat(copy.path("pinned").asBoolean()).isTrue();

    assertThat(delete(path + "/pin").statusCode()).isEqualTo(204);
    assertThat(json(get(path + "/status")).at("/nodes/0/pinned").asBoolean(true)).isFalse();
  }

  @Test
  void aPushReportsEachNode() {
    String path = "/v1/blobs/" + upload("", "pushed") + "/push";

    assertThat(send(post(path, "")).body())
        .containsSubsequence(
            "event: delivery", node.id(), "event: done", "\"nodes\":1,\"failed\":0");
    assertThat(send(post(path + "?tag=gpu", "")).body()).contains("\"nodes\":0");
  }

  @Test
  void theListHasPages() {
    List<String> ids = List.of(upload("", "a"), upload("", "b"), upload("", "c"));
    JsonNode page = json(get("/v1/blobs?limit=2"));
    List<String> listed = new ArrayList<>(page.findValuesAsString("id"));
    assertThat(listed).hasSizeLessThan(3);
    while (page.has("next")) {
      page = json(get("/v1/blobs?limit=2&after=" + page.path("next").asString()));
      listed.addAll(page.findValuesAsString("id"));
    }

    assertThat(listed).containsAll(ids).doesNotHaveDuplicates();
  }

  @Test
  void aDeletedBlobIsNotFound() {
    String path = "/v1/blobs/" + upload("?name=doomed", "doomed");
    assertThat(delete("/v1/blobs/doomed").statusCode()).isEqualTo(204);

    assertProblem(get(path), 404);
    assertProblem(get("/v1/blobs/doomed"), 404);
    assertProblem(get(path + "/status"), 404);
    assertProblem(delete(path), 404);
    assertProblem(put(path + "/pin", ""), 404);
    assertProblem(delete("/v1/blobs/doomed/pin"), 404);
    assertProblem(send(post(path + "/push", "")), 404);
  }
}
