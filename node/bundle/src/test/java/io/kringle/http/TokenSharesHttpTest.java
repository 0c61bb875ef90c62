package io.kringle.http;

import static io.kringle.fixtures.GatewayFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.common.access.GatewayCallers;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Data stored over HTTP is charged to the caller's token, even if the token has no prefixes. */
@Tag("long")
final class TokenSharesHttpTest {
  @TempDir static Path directory;
  private static Kringle node;
  private static String admin;
  private static String greedy;

  @BeforeAll
  static void start() throws IOException {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .data(directory)
            .set("http-gateway.access", "tokens")
            .startAndWait();
    admin = Files.readString(directory.resolve("admin-token")).strip();
    String request = "{\"name\": \"greedy\", \"roles\": [\"write\"]}";
    greedy = json(send(admin, "POST", "/v1/tokens", request)).required("token").asString();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static HttpResponse<String> send(String token, String method, String path, String body) {
    return Await.join(sendAsync(token, method, path, body));
  }

  private static CompletableFuture<HttpResponse<String>> sendAsync(
      String token, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
            .header("Authorization", "Bearer " + token)
            .method(method, BodyPublishers.ofString(body))
            .build();
    return GatewayFixture.CLIENT.sendAsync(request, BodyHandlers.ofString());
  }

  @Test
  void aTokenLeavesNamesOfCachesToOthersAndHealthNamesIt() {
    int stored = 0;
    while (send(greedy, "PUT", "/v1/caches/c" + stored + "/key", "x").statusCode() == 204) {
      stored++;
    }

    assertThat(stored).isEqualTo(750);
    assertThat(send(greedy, "PUT", "/v1/caches/c0/other", "x").statusCode()).isEqualTo(204);
    assertThat(send(admin, "PUT", "/v1/caches/prices/key", "x").statusCode()).isEqualTo(204);
    assertThat(send(admin, "GET", "/healthz", "").body())
        .containsPattern("the token 'greedy' \\(\\w+\\) holds the most names of caches, 75 %");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kv/a/b | PUT | /v1/kv/a/b | x
          kv/n | POST | /v1/counters/n | ''
          kv/k | POST | /v1/kv:batch | {"operations": [{"put": "k", "value": "x"}]}
          kv/t | POST | /v1/transactions | {"then": [{"put": "t", "value": "x"}]}
          topics/news | POST | /v1/topics/news | x
          broadcast | POST | /v1/broadcast | x
          """)
  void aWriteIsChargedToItsTokenWhileItRuns(
      String resource, String method, String path, String body) {
    GatewayCallers callers = node.feature(GatewayCallers.class);

    Await.await()
        .until(() -> {
          var response = sendAsync(admin, method, path, body);
          boolean isCharged = false;
          while (!isCharged && !response.isDone()) {
            isCharged = !callers.tokenOf(resource).isEmpty();
            Thread.onSpinWait();
          }
          assertThat(Await.join(response).statusCode()).isBetween(200, 204);
          return isCharged;
        });

    Await.await().until(callers::isIdle);
  }

  @Test
  void anUploadWithinItsTokensShareIsStored() {
    assertThat(send(greedy, "POST", "/v1/blobs", "x".repeat(3 << 20)).statusCode()).isEqualTo(201);
  }

  @Test
  void aTokenLeavesNamesOfABlobToOthers() {
    String id = json(send(admin, "POST", "/v1/blobs?name=own", "same")).required("id").asString();
    assertThat(send(greedy, "POST", "/v1/blobs?name=n0", "same").statusCode()).isEqualTo(201);
    int names = 1;
    while (send(greedy, "PUT", "/v1/blob-names/n" + names + "?id=" + id, "").statusCode() == 204) {
      names++;
    }

    assertThat(names).isEqualTo(24);
    assertThat(send(greedy, "POST", "/v1/blobs?name=more", "same").statusCode()).isEqualTo(413);
    assertThat(send(admin, "PUT", "/v1/blob-names/new?id=" + id, "").statusCode()).isEqualTo(204);
  }
}
