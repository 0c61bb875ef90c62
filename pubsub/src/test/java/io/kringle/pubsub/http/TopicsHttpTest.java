package io.kringle.pubsub.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.Retention;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.model.HttpJson;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Topics: publishing, streams, anycasts and retention. */
@Tag("integration")
final class TopicsHttpTest extends GatewayFixture {
  /** Takes every anycast. */
  private record Willing(String reply) implements TopicHandler {
    @Override
    public void received(TopicMessage message) {}

    @Override
    public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
      return CompletableFuture.completedFuture(Optional.of(reply.getBytes(StandardCharsets.UTF_8)));
    }
  }

  @BeforeAll
  public static void start() {
    start(Kringle.builder().set("http-gateway.timeout", "1m"));
  }

  private static BufferedReader lines(String path) throws IOException, InterruptedException {
    InputStream body = CLIENT.send(at(path).build(), BodyHandlers.ofInputStream()).body();
    return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
  }

  /** The first message of a stream that says that it begins after a number. */
  private static String first(HttpRequest.Builder request, long after)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> stream = CLIENT.send(request.build(), BodyHandlers.ofInputStream());
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
      String opening = "id: %d|event: subscribed|data: {\"after\":%d}|".formatted(after, after);
      assertThat(next(lines)).isEqualTo(opening);
      return next(lines);
    }
  }

  private static String next(BufferedReader lines) throws IOException {
    StringBuilder event = new StringBuilder();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.isEmpty() && event.length() > 0) {
        return event.toString();
      }
      if (!line.isEmpty() && !line.startsWith(":") && !line.startsWith("time: ")) {
        event.append(line).append('|');
      }
    }
    throw new AssertionError("the stream ended after " + event);
  }

  @Test
  void publishIsAcknowledgedWithItsNumber() {
    HttpResponse<String> first = send(at("/v1/topics/news").POST(BodyPublishers.ofString("a")));
    HttpResponse<String> second = send(at("/v1/topics/news").POST(BodyPublishers.ofString("b")));

    assertThat(first.statusCode()).isEqualTo(202);
    assertThat(json(second).path("sequence").asLong())
        .isGreaterThan(json(first).path("sequence").asLong());
  }

  @Test
  void anAnycastWithoutAcceptorsIsNotFound() {
    HttpResponse<String> response =
        send(at("/v1/topics/nobody/anycast").POST(BodyPublishers.ofString("a")));

    assertProblem(response, 404);
    assertThat(json(response).path("type").asString()).isEqualTo("urn:kringle:no-acceptor");
  }

  @Test
  void anAnycastGivesTheAcceptorsReply() {
    TopicHandler acceptor =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
            return CompletableFuture.completedFuture(
                Optional.of(("took " + message.text()).getBytes(StandardCharsets.UTF_8)));
          }
        };
    node.topics().subscribe("work", acceptor).toCompletableFuture().join();

    HttpResponse<String> response =
        send(at("/v1/topics/work/anycast").POST(BodyPublishers.ofString("job")));

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEqualTo("took job");
  }

  @Test
  void aManycastGivesAllRepliesAndSaysHowManyRefused() {
    for (int i = 0; i < 2; i++) {
      node.topics().subscribe("crew", new Willing("hand " + i)).toCompletableFuture().join();
    }
    node.topics().subscribe("crew", message -> {}).toCompletableFuture().join();

    HttpResponse<String> response =
        send(
            at("/v1/topics/crew/anycast?acceptors=5&order=round-robin&timeout=1m&idempotent")
                .POST(BodyPublishers.ofString("job")));

    assertThat(response.statusCode()).isEqualTo(200);
    JsonNode answer = json(response);
    assertThat(answer.path("requested").asInt()).isEqualTo(5);
    assertThat(answer.path("replies").findValuesAsString("value"))
        .containsExactlyInAnyOrder("hand 0", "hand 1");
    assertThat(answer.path("refused").asInt()).isEqualTo(1);
    assertThat(answer.path("unknown").asInt(-1)).isZero();
    assertThat(answer.path("exhausted").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"order=x", "timeout=x", "timeout=0s", "timeout=2h", "acceptors=x", "acceptors=0"})
  void anycastRejectsInvalidOptions(String query) {
    HttpResponse<String> response =
        send(at("/v1/topics/t/anycast?" + query).POST(BodyPublishers.ofString("a")));
    assertProblem(response, 400);
  }

  @Test
  void rejectsStreamWithBothDurableAndGroup() {
    assertProblem(get("/v1/topics/jobs?group=a&durable=b"), 400);
  }

  @Test
  void twoStreamsOfAGroupShareATopic() throws IOException, InterruptedException {
    HttpResponse<InputStream> first =
        CLIENT.send(
            at("/v1/topics/jobs?group=crew&acknowledge=false").build(),
            BodyHandlers.ofInputStream());
    HttpResponse<InputStream> second =
        CLIENT.send(
            at("/v1/topics/jobs?group=crew&acknowledge=false").build(),
            BodyHandlers.ofInputStream());
    try (BufferedReader one =
            new BufferedReader(new InputStreamReader(first.body(), StandardCharsets.UTF_8));
        BufferedReader other =
            new BufferedReader(new InputStreamReader(second.body(), StandardCharsets.UTF_8))) {
      assertThat(next(one)).isEqualTo("event: subscribed|data: {\"group\":\"crew\"}|");
      assertThat(next(other)).isEqualTo("event: subscribed|data: {\"group\":\"crew\"}|");
      node.topics().publish("jobs", "a").toCompletableFuture().join();
      node.topics().publish("jobs", "b").toCompletableFuture().join();
      assertThat(List.of(next(one), next(other)))
          .containsExactlyInAnyOrder(
              "id: 1|delivery: 1|event: message|data: a|",
              "id: 2|delivery: 1|event: message|data: b|");
    }
  }

  @Test
  void aStreamBringsEventsCommentsAndAnycasts() throws IOException, InterruptedException {
    HttpResponse<InputStream> stream =
        CLIENT.send(
            at("/v1/topics/stream%2F1?accept=anycast").header("Last-Event-ID", "7").build(),
            BodyHandlers.ofInputStream());
    assertThat(stream.statusCode()).isEqualTo(200);
    assertThat(stream.headers().firstValue("Content-Type").orElse(""))
        .startsWith("text/event-stream");
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
      assertThat(lines.readLine()).startsWith(":");
      assertThat(lines.readLine()).isEmpty();
      assertThat(next(lines)).isEqualTo("id: 0|event: subscribed|data: {\"after\":0}|");

      long number =
          node.topics().publish("stream/1", "two\nlines").toCompletableFuture().join().sequence();
      assertThat(next(lines)).isEqualTo("id: " + number + "|event: message|data: two|data: lines|");

      HttpResponse<String> anycast =
          send(at("/v1/topics/stream%2F1/anycast").POST(BodyPublishers.ofString("take it")));
      assertThat(json(anycast).path("acceptedBy").asString()).isEqualTo(node.id());
      assertThat(next(lines)).isEqualTo("event: anycast|data: take it|");
      send(at("/v1/topics/stream%2F1/anycast").POST(BodyPublishers.ofString("a\rb")));
      assertThat(next(lines)).isEqualTo("event: binary-anycast|data: YQ1i|");

      assertThat(lines.readLine()).as("a heartbeat within 200 ms of silence").startsWith(":");
    }
  }

  @Test
  void streamStartsAtRequestedPosition() throws IOException, InterruptedException {
    for (String text : List.of("one", "two", "three")) {
      send(at("/v1/topics/kept").POST(BodyPublishers.ofString(text)));
    }
    String one = "id: 1|event: message|data: one|";
    String three = "id: 3|event: message|data: three|";

    assertThat(first(at("/v1/topics/kept?from=oldest"), 0)).isEqualTo(one);
    assertThat(first(at("/v1/topics/kept?from=3"), 2)).isEqualTo(three);
    assertThat(first(at("/v1/topics/kept?from=oldest").header("Last-Event-ID", "2"), 2))
        .as("who comes back goes on")
        .isEqualTo(three);
    assertProblem(get("/v1/topics/kept?from=0"), 400);
    assertProblem(get("/v1/topics/kept?from=then"), 400);
    assertThat(first(at("/v1/topics/kept").header("Last-Event-ID", "2@1"), 2)).isEqualTo(three);
    for (String id : List.of("x", "2@", "2@-1", "2@9999999999", "9".repeat(19))) {
      assertProblem(send(at("/v1/topics/kept").header("Last-Event-ID", id).GET()), 400);
    }
  }

  @Test
  void idempotencyKeyDeduplicatesPublish() throws IOException, InterruptedException {
    for (String text : List.of("one", "one")) {
      HttpResponse<String> published =
          send(
              at("/v1/topics/once")
                  .header("Idempotency-Key", "order 1")
                  .POST(BodyPublishers.ofString(text)));
      assertThat(published.statusCode()).isEqualTo(202);
      assertThat(json(published).path("sequence").asInt()).isEqualTo(1);
    }
    assertThat(first(at("/v1/topics/once?from=oldest"), 0))
        .isEqualTo("id: 1|event: message|data: one|");
    HttpResponse<String> other =
        send(
            at("/v1/topics/once")
                .header("Idempotency-Key", "order 2")
                .POST(BodyPublishers.ofString("two")));
    assertThat(json(other).path("sequence").asInt()).isEqualTo(2);
    assertProblem(
        send(
            at("/v1/topics/once")
                .header("Idempotency-Key", "x".repeat(257))
                .POST(BodyPublishers.ofString("three"))),
        400);
  }

  @Test
  void retentionCanBeSetPerTopic() throws IOException, InterruptedException {
    for (String text : List.of("one", "two", "three", "four")) {
      send(at("/v1/topics/short").POST(BodyPublishers.ofString(text)));
    }
    HttpResponse<String> kept =
        send(at("/v1/topics/short/retention?items=2&age=5m").PUT(BodyPublishers.noBody()));
    assertThat(kept.statusCode()).isEqualTo(200);
    assertThat(json(kept).path("items").asInt()).isEqualTo(2);
    assertThat(json(kept).path("bytes").asLong()).isEqualTo(1L << 50);
    assertThat(json(kept).path("ageMillis").asLong()).isEqualTo(300_000);
    assertThat(first(at("/v1/topics/short?from=oldest"), 2))
        .isEqualTo("id: 3|event: message|data: three|");
    assertThat(first(at("/v1/topics/short?from=1&allow-gaps"), 0))
        .as("what is kept no more is told")
        .isEqualTo("id: 2|event: missed|data: {\"missed\":2,\"from\":1}|");
    for (String wrong : List.of("items=0", "items=x", "age=soon", "bytes=99999999999999999999")) {
      assertProblem(
          send(at("/v1/topics/short/retention?" + wrong).PUT(BodyPublishers.noBody())), 400);
    }
  }

  private Retention retain(String topic, String query) throws IOException, InterruptedException {
    HttpResponse<String> response =
        send(at("/v1/topics/" + topic + "/retention" + query).PUT(BodyPublishers.noBody()));
    assertThat(response.statusCode()).isEqualTo(200);
    return HttpJson.read(response.body().getBytes(StandardCharsets.UTF_8), Retention.class);
  }

  @Test
  void oneLimitLeavesNoOther() throws IOException, InterruptedException {
    Duration week = Duration.ofDays(7);
    assertThat(retain("week", "?age=7d")).isEqualTo(new Retention(1_000_000, 1L << 50, week));
    assertThat(retain("week", "?bytes=5"))
        .isEqualTo(new Retention(1_000_000, 5, Retention.MAX_AGE));
    assertThat(retain("week", "?items=5")).isEqualTo(new Retention(5, 1L << 50, Retention.MAX_AGE));
    assertThat(retain("week", "")).isEqualTo(Retention.DEFAULT);
  }

  @Test
  void limitsAndQuotaAreSetIndependently() throws IOException, InterruptedException {
    retain("month", "?age=30d");
    assertThat(retain("month", "?backlog-bytes=5000000000").age()).hasDays(30);
    assertThat(retain("month", "?when-full=drop-oldest").backlogBytes()).isEqualTo(5_000_000_000L);
  }

  @Test
  void streamEndsAtAGapWithANamedError() throws IOException, InterruptedException {
    retain("gone", "?items=1");
    for (String text : List.of("one", "two", "three")) {
      send(at("/v1/topics/gone").POST(BodyPublishers.ofString(text)));
    }
    for (String consumer : List.of("", "&durable=d&acknowledge=false")) {
      assertThat(first(at("/v1/topics/gone?from=1" + consumer), 0))
          .startsWith("event: ended|")
          .contains(
              "\"reconnect\":false", "urn:kringle:missed-messages", "\"missed\":2,\"from\":1");
    }
  }

  @Test
  void subscriberReconnectsIfItsOwnLateRequestTakesOver() throws IOException, InterruptedException {
    String path = "/v1/topics/late?durable=d&acknowledge=false&subscriber=";
    try (BufferedReader live = lines(path + "mine")) {
      assertThat(next(live)).contains("subscribed");
      try (BufferedReader abandoned = lines(path + "mine")) {
        assertThat(next(abandoned)).contains("subscribed");
      }

      send(at("/v1/topics/late").POST(BodyPublishers.ofString("one")));

      assertThat(next(live)).contains("data: one");
      assertThat(next(live)).startsWith("event: ended|").contains("\"reconnect\":true");
    }
    try (BufferedReader live = lines(path + "mine");
        BufferedReader rival = lines(path + "other")) {
      assertThat(next(rival)).contains("subscribed");
      assertThat(live.lines()).anyMatch(line -> line.contains("\"reconnect\":false"));
    }
  }

  @Test
  void replacedSubscriberCannotReconnect() throws IOException, InterruptedException {
    String path = "/v1/topics/replaced?durable=d&subscriber=";
    try (BufferedReader first = lines(path + "old")) {
      assertThat(next(first)).contains("subscribed");
    }
    assertThat(reconnect(path + "old")).isEqualTo(200);
    try (BufferedReader successor = lines(path + "new")) {
      assertThat(next(successor)).contains("subscribed");

      assertThat(reconnect(path + "old")).isEqualTo(409);

      send(at("/v1/topics/replaced").POST(BodyPublishers.ofString("one")));
      assertThat(next(successor)).contains("data: one");
    }
  }

  private int reconnect(String path) throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        CLIENT.send(at(path).header("Last-Event-ID", "0").build(), BodyHandlers.ofInputStream());
    response.body().close();
    return response.statusCode();
  }

  @Test
  void durableStreamResumesWherePreviousStreamEnded() throws IOException, InterruptedException {
    String path = "/v1/topics/lasting?durable=a%20b";
    try (BufferedReader lines = lines(path)) {
      assertThat(next(lines)).contains("subscribed");
      send(at("/v1/topics/lasting").POST(BodyPublishers.ofString("one")));
      assertThat(next(lines)).isEqualTo("id: 1|event: message|data: one|");
      try (InputStream other = CLIENT.send(at(path).build(), BodyHandlers.ofInputStream()).body()) {
        assertThat(next(lines)).startsWith("event: ended|").contains("taken over");
        assertThat(other.read()).isEqualTo(':');
      }
    }
    send(at("/v1/topics/lasting").POST(BodyPublishers.ofString("two")));
    try (BufferedReader lines = lines(path)) {
      assertThat(next(lines)).contains("subscribed");
      String message = next(lines);
      assertThat(message.contains("data: one") ? next(lines) : message)
          .as("what was done just now may come again, and nothing is left out")
          .isEqualTo("id: 2|event: message|data: two|");
    }
    assertThat(send(at("/v1/topics/lasting/durable/a%20b").DELETE()).statusCode()).isEqualTo(204);
    assertProblem(send(at("/v1/topics/lasting/durable/a%20b").DELETE()), 404);
    assertProblem(get("/v1/topics/lasting?durable="), 400);
  }

  @Test
  void aMessageMayBeLargerThanAValue() throws IOException, InterruptedException {
    String large = "large ".repeat(500_000);
    assertThat(send(at("/v1/topics/large").POST(BodyPublishers.ofString(large))).statusCode())
        .isEqualTo(202);
    assertThat(first(at("/v1/topics/large?from=oldest"), 0))
        .isEqualTo("id: 1|event: message|data: " + large + "|");
  }

  @Test
  void closingStreamEndsItsSubscription() throws IOException, InterruptedException {
    HttpResponse<InputStream> stream =
        CLIENT.send(at("/v1/topics/gone?accept=anycast").build(), BodyHandlers.ofInputStream());
    stream.body().close();

    Await.await()
        .untilAsserted(() ->
            assertThat(
                    send(at("/v1/topics/gone/anycast").POST(BodyPublishers.ofString("x")))
                        .statusCode())
                .isEqualTo(404));
  }

  @Test
  void aTopicIsListedDescribedAndDeleted() {
    assertProblem(get("/v1/topics/managed/status"), 404);
    node.topics().publish("managed", "abc").await();

    Await.await()
        .untilAsserted(() ->
            assertThat(json(get("/v1/topics?prefix=man")).at("/topics/0/name").asString())
                .isEqualTo("managed"));
    assertThat(get("/v1/topics/managed/status").body())
        .contains("\"firstSequence\":1,\"lastSequence\":1,\"bytes\":3");
    assertProblem(get("/v1/topics?prefix=man&after=other"), 400);

    assertThat(delete("/v1/topics/managed").statusCode()).isEqualTo(204);
    assertProblem(delete("/v1/topics/managed"), 404);
    assertThat(json(get("/v1/topics?prefix=man")).path("topics")).isEmpty();
  }
}
