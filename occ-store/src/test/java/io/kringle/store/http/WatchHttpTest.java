package io.kringle.store.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches over HTTP. */
@Tag("integration")
final class WatchHttpTest {
  private static final HttpClient CLIENT = GatewayFixture.CLIENT;
  private static Kringle node;

  @BeforeAll
  static void start() {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .set("http-gateway.heartbeat", "200ms")
            .set("http-gateway.max-event-streams", 2)
            .startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return Await.join(stage);
  }

  private static HttpRequest at(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
        .build();
  }

  private static String next(BufferedReader lines) throws IOException {
    StringBuilder event = new StringBuilder();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.isEmpty() && event.length() > 0) {
        return event.toString();
      }
      if (!line.isEmpty() && !line.startsWith(":") && !line.startsWith("id:")) {
        event.append(line).append('|');
      }
    }
    throw new AssertionError("the stream ended after " + event);
  }

  /** The streams of the test before may hold their places until a heartbeat finds them left. */
  private static BufferedReader watch(String query) {
    HttpResponse<InputStream> response =
        Await.await()
            .until(
                () -> CLIENT.send(at("/v1/watch" + query), BodyHandlers.ofInputStream()),
                answer -> answer.statusCode() != 503);
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("Content-Type").orElse(""))
        .startsWith("text/event-stream");
    return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
  }

  @Test
  void streamSendsCurrentValuesAndThenChanges() throws IOException {
    join(node.store().put("a/1", "two\nlines"));
    try (BufferedReader lines = watch("?prefix=a%2F")) {
      assertThat(next(lines))
          .isEqualTo("event: put|data: {\"key\":\"a/1\",\"version\":1,\"value\":\"two\\nlines\"}|");
      assertThat(next(lines)).isEqualTo("event: current|data: {}|");
      join(node.store().put("a/2", new byte[] {-1}));
      assertThat(next(lines))
          .isEqualTo("event: put|data: {\"key\":\"a/2\",\"version\":1,\"base64\":\"/w==\"}|");
      join(node.store().delete("a/1"));
      assertThat(next(lines)).isEqualTo("event: deleted|data: {\"key\":\"a/1\",\"version\":2}|");
    }
  }

  @Test
  void missingKeyIsReportedAsVersionZero() throws IOException {
    try (BufferedReader lines = watch("?key=b")) {
      assertThat(next(lines)).isEqualTo("event: deleted|data: {\"key\":\"b\",\"version\":0}|");
    }
  }

  @Test
  void requiresExactlyOneOfKeyAndPrefix() throws IOException, InterruptedException {
    for (String query : new String[] {"", "?key=a&prefix=b", "?key="}) {
      HttpResponse<String> refused = CLIENT.send(at("/v1/watch" + query), BodyHandlers.ofString());
      assertThat(refused.statusCode()).as(query).isEqualTo(400);
      assertThat(refused.body()).contains("\"detail\"");
    }
  }

  @Test
  void streamsAreBoundedAndMakeRoomWhenTheyEnd() throws IOException, InterruptedException {
    // A stream that its reader has left is noticed at a heartbeat: a try must not meet the last.
    Await.await()
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          HttpResponse<InputStream> one =
              CLIENT.send(at("/v1/watch?key=c"), BodyHandlers.ofInputStream());
          HttpResponse<InputStream> two =
              CLIENT.send(at("/v1/watch?key=c"), BodyHandlers.ofInputStream());
          HttpResponse<InputStream> three =
              CLIENT.send(at("/v1/watch?key=c"), BodyHandlers.ofInputStream());
          one.body().close();
          two.body().close();
          three.body().close();
          assertThat(one.statusCode()).isEqualTo(200);
          assertThat(two.statusCode()).isEqualTo(200);
          assertThat(three.statusCode()).isEqualTo(503);
        });
  }

  @Test
  void watchesHundredsOfPrefixes() throws IOException, InterruptedException {
    List<BufferedReader> open = new ArrayList<>();
    try (Kringle own = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      for (int i = 0; i < 150; i++) {
        URI uri =
            URI.create(
                "http://" + own.httpEndpoint().orElseThrow() + "/v1/watch?prefix=p" + i + ":");
        InputStream body =
            CLIENT.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofInputStream()).body();
        open.add(new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8)));
        assertThat(next(open.getLast())).isEqualTo("event: current|data: {}|");
      }
      join(own.store().put("p149:a", "v"));

      assertThat(next(open.getLast())).startsWith("event: put|data: {\"key\":\"p149:a\"");
    } finally {
      for (BufferedReader stream : open) {
        stream.close();
      }
    }
  }
}
