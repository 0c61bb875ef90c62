package io.kringle.pubsub.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.Retention;
import io.kringle.TopicStatus;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/** Streams whose clients say what they are done with. */
@Tag("long")
class AcknowledgedStreamTest {
  private static final HttpClient CLIENT = GatewayFixture.CLIENT;
  private static final int ROOM = 4;

  private static Kringle node;

  @BeforeAll
  static void start() {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .set("http-gateway.heartbeat", "200ms")
            .set("http-gateway.event-buffer", ROOM)
            .startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static HttpRequest.Builder at(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
        .timeout(Await.LIMIT);
  }

  private static void publish(String topic, String... texts) {
    for (String text : texts) {
      node.topics().publish(topic, text).toCompletableFuture().join();
    }
  }

  /** A stream that was opened, and where it is acknowledged. */
  private static final class Stream implements AutoCloseable {
    private final BufferedReader lines;
    private final String opening;

    Stream(HttpRequest.Builder request) throws IOException, InterruptedException {
      lines =
          new BufferedReader(
              new InputStreamReader(
                  CLIENT.send(request.build(), BodyHandlers.ofInputStream()).body(),
                  StandardCharsets.UTF_8));
      opening = next();
    }

    /** Id and data of the next event. */
    String next() throws IOException {
      String id = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("id: ")) {
          id = line.substring("id: ".length());
        } else if (line.startsWith("data: ")) {
          return id + " " + line.substring("data: ".length());
        }
      }
      throw new AssertionError("the stream has ended");
    }

    String after() {
      return opening.substring(0, opening.indexOf(' '));
    }

    /** Posts to a path below that of the stream, and returns the status. */
    int report(String rest) throws IOException, InterruptedException {
      String data = opening.substring(opening.indexOf(' '));
      String path = new ObjectMapper().readTree(data).path("answers").asString();
      return CLIENT
          .send(
              at(path + "/" + rest).POST(BodyPublishers.noBody()).build(), BodyHandlers.ofString())
          .statusCode();
    }

    /** Which it is after a second; here are three, in heartbeats. */
    void untilThePlaceIsWritten() throws IOException {
      for (int heartbeats = 0; heartbeats < 15; ) {
        String line = lines.readLine();
        heartbeats += line.startsWith(":") ? 1 : 0;
      }
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }

  @Test
  void durableStreamResumesAfterLastAcknowledgedMessage() throws IOException, InterruptedException {
    String path = "/v1/topics/a%2Fb?durable=d&from=oldest&acknowledge";
    publish("a/b", "one", "two", "three");
    try (Stream stream = new Stream(at(path))) {
      assertThat(stream.next()).isEqualTo("1 one");
      assertThat(stream.next()).isEqualTo("2 two");
      assertThat(stream.next()).isEqualTo("3 three");
    }
    try (Stream stream = new Stream(at(path).header("Last-Event-ID", "3"))) {
      assertThat(stream.after()).as("nothing was acknowledged, whatever came").isEqualTo("0");
      assertThat(stream.next()).isEqualTo("1 one");
      assertThat(stream.next()).isEqualTo("2 two");
      assertThat(stream.report("2?upto")).isEqualTo(204);
      assertThat(stream.report("2?upto")).isEqualTo(404);
      stream.untilThePlaceIsWritten();
    }
    try (Stream stream = new Stream(at(path))) {
      assertThat(stream.after()).isEqualTo("2");
      assertThat(stream.next()).isEqualTo("3 three");
    }
  }

  @Test
  void groupRepeatsNoticeOfMissedMessagesUntilItIsAcknowledged()
      throws IOException, InterruptedException {
    String path = "/v1/topics/readings?group=g&allow-gaps";
    Retention keepsOne =
        new Retention(1, 1_000, Duration.ofMinutes(1), 100, Retention.WhenFull.DROP_OLDEST);
    Await.join(node.topics().setRetention("readings", keepsOne));
    Await.join(
        node.topics()
            .join("readings", "g", message -> {}, GroupOptions.DEFAULT)
            .thenCompose(GroupMembership::leave));
    Await.await().until(() -> status("readings").subscribers() == 0);
    publish("readings", "one", "two", "six");
    Await.await().until(() -> status("readings").firstSequence() == 3);
    String notice = "2 {\"missed\":2,\"from\":1}";
    try (Stream stream = new Stream(at(path))) {
      assertThat(List.of(stream.next(), stream.next())).containsOnly(notice, "3 six");
      stream.untilThePlaceIsWritten();
      assertThat(status("readings").groups().get(0).offset()).isZero();
    }
    try (Stream stream = new Stream(at(path))) {
      assertThat(List.of(stream.next(), stream.next())).containsOnly(notice, "3 six");
      assertThat(stream.report("2")).isEqualTo(204);
      assertThat(stream.report("3")).isEqualTo(204);
      Await.await().until(() -> status("readings").groups().get(0).offset() == 3);
    }
  }

  private static TopicStatus status(String topic) {
    return Await.join(node.topics().describe(topic)).orElseThrow();
  }

  @Test
  void offsetDoesNotAdvancePastUnacknowledgedMessage() throws IOException, InterruptedException {
    String path = "/v1/topics/gaps?durable=d&from=oldest&acknowledge";
    publish("gaps", "one", "two", "three");
    try (Stream stream = new Stream(at(path))) {
      assertThat(stream.next()).isEqualTo("1 one");
      assertThat(stream.next()).isEqualTo("2 two");
      assertThat(stream.next()).isEqualTo("3 three");
      assertThat(stream.report("1")).isEqualTo(204);
      assertThat(stream.report("3")).isEqualTo(204);
      stream.untilThePlaceIsWritten();
    }
    try (Stream stream = new Stream(at(path))) {
      assertThat(stream.after()).isEqualTo("1");
      assertThat(stream.next()).isEqualTo("2 two");
    }
  }

  @Test
  void limitsUnacknowledgedMessages() throws IOException, InterruptedException {
    publish("room", "1", "2", "3", "4", "5");
    try (Stream stream = new Stream(at("/v1/topics/room?durable=d&from=oldest&acknowledge"))) {
      for (int i = 1; i <= ROOM; i++) {
        assertThat(stream.next()).isEqualTo(i + " " + i);
      }
      assertThat(stream.lines.readLine()).isEmpty();
      assertThat(stream.lines.readLine()).as("silence").startsWith(":");
      assertThat(stream.report("2")).isEqualTo(204);
      assertThat(stream.report("1")).isEqualTo(204);
      assertThat(stream.next()).isEqualTo("5 5");
    }
  }

  @Test
  void messageThatItsClientDiesOnBecomesADeadLetterAlone()
      throws IOException, InterruptedException {
    String path = "/v1/topics/fatal?group=crew&max-attempts=1&retry-delay=1ms";
    try (Stream doomed = new Stream(at(path))) {
      publish("fatal", "one", "two");
      assertThat(doomed.next()).isEqualTo("1 one");
      assertThat(doomed.next()).isEqualTo("2 two");
    }
    try (Stream successor = new Stream(at(path));
        Stream letters = new Stream(at("/v1/topics/dead-letters%2Fcrew%2Ffatal?from=oldest"))) {
      assertThat(successor.next()).isEqualTo("2 two");
      assertThat(letters.next()).isEqualTo("1 one");
    }
  }

  @Test
  void unacknowledgedMessageGoesToAnotherGroupMember() throws IOException, InterruptedException {
    String path = "/v1/topics/jobs?group=crew&acknowledge&ack-timeout=1s";
    try (Stream first = new Stream(at(path))) {
      publish("jobs", "one", "two");
      assertThat(first.next()).isEqualTo("1 one");
      assertThat(first.next()).isEqualTo("2 two");
      assertThat(first.report("1")).isEqualTo(204);
      try (Stream other = new Stream(at(path))) {
        assertThat(other.next()).isEqualTo("2 two");
        assertThat(other.report("2?upto")).isEqualTo(204);
      }
    }
  }

  @Test
  void unacknowledgedMessageIsRedeliveredAndThenDeadLettered()
      throws IOException, InterruptedException {
    String path = "/v1/topics/poison?group=crew&from=oldest&ack-timeout=1500ms&max-attempts=2";
    publish("poison", "bad");
    for (int attempt = 1; attempt <= 2; attempt++) {
      try (Stream stuck = new Stream(at(path))) {
        assertThat(stuck.next()).isEqualTo("1 bad");
        assertThat(stuck.lines.lines())
            .as("the rest of the stream")
            .filteredOn(line -> line.startsWith("data:"))
            .singleElement()
            .asString()
            .contains("acknowledged nothing", "\"reconnect\":true");
      }
    }
    try (Stream healthy = new Stream(at(path))) {
      Await.await()
          .until(() -> Await.join(node.topics().deadLetters("poison", "crew", 0)).size() == 1);
      publish("poison", "good");
      assertThat(healthy.next()).isEqualTo("2 good");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "GET, ?acknowledge, 400",
    "GET, ?heartbeats, 400",
    "GET, ?group=g&acknowledge&ack-timeout=soon, 400",
    "GET, ?group=g&acknowledge&ack-timeout=1ms, 400",
  })
  void rejectsMalformedAcknowledgement(String method, String rest, int status)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        at("/v1/topics/wrong" + rest).method(method, BodyPublishers.noBody());
    assertThat(CLIENT.send(request.build(), BodyHandlers.ofString()).statusCode())
        .isEqualTo(status);
  }

  @Test
  void rejectsInvalidSequenceNumberInAcknowledgement() throws IOException, InterruptedException {
    try (Stream stream = new Stream(at("/v1/topics/numbers?durable=d&acknowledge"))) {
      assertThat(stream.report("0")).isEqualTo(400);
      assertThat(stream.report("x?upto")).isEqualTo(400);
    }
  }
}
