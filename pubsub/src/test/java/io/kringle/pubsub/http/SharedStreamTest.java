package io.kringle.pubsub.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Headers;
import io.kringle.Kringle;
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
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Many subscriptions over one connection. */
@Tag("long")
final class SharedStreamTest {
  private static final HttpClient CLIENT = GatewayFixture.CLIENT;

  private final Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait();
  private BufferedReader lines;
  private String changes;

  @BeforeEach
  void connect() throws IOException, InterruptedException {
    var body = CLIENT.send(at("/v1/streams").build(), BodyHandlers.ofInputStream()).body();
    lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
    changes = new ObjectMapper().readTree(next().get("data")).path("changes").asString();
  }

  @AfterEach
  void close() throws IOException {
    lines.close();
    node.close();
  }

  private HttpRequest.Builder at(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
        .timeout(Await.LIMIT);
  }

  private int change(String fields) throws IOException, InterruptedException {
    String body = "{'changes': [{%s}]}".formatted(fields).replace('\'', '"');
    HttpRequest request = at(changes).POST(BodyPublishers.ofString(body)).build();
    return CLIENT.send(request, BodyHandlers.discarding()).statusCode();
  }

  private Map<String, String> open(int stream, String target)
      throws IOException, InterruptedException {
    assertThat(change("'stream': %d, 'open': '%s'".formatted(stream, target))).isEqualTo(204);
    return next();
  }

  /** Returns the fields of the next event, other than a position. */
  private Map<String, String> next() throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (String line = lines.readLine(); !line.isEmpty(); line = lines.readLine()) {
      String[] parts = line.split(": ", 2);
      fields.put(parts[0], parts[1]);
    }
    return fields.getOrDefault("event", "position").equals("position") ? next() : fields;
  }

  private void publish(String key, String text) {
    byte[] payload = text.getBytes(StandardCharsets.UTF_8);
    Await.join(node.topics().publish("orders", payload, Headers.orderingKey(key)));
  }

  @Test
  void streamWithUnconfirmedCheckpointsPausesAndDelaysNoOther()
      throws IOException, InterruptedException {
    assertThat(open(1, "/v1/topics/orders?key-prefix=a")).containsEntry("event", "subscribed");
    assertThat(open(2, "/v1/topics/orders?key-prefix=b")).containsEntry("stream", "2");
    for (int i = 0; i < 5; i++) {
      publish("a", "x".repeat(40_000));
    }
    for (int i = 1; i <= 4; i++) {
      assertThat(next()).containsEntry("stream", "1").containsEntry("id", Integer.toString(i));
      assertThat(next()).containsEntry("event", "checkpoint");
    }

    publish("b", "small");
    assertThat(next()).containsEntry("stream", "2").containsEntry("data", "small");
    change("'stream': 1, 'checkpoint': 4");
    assertThat(next()).containsEntry("stream", "1").containsEntry("id", "5");
  }

  @Test
  void closedStreamsEndTheirSubscriptions() throws IOException, InterruptedException {
    open(1, "/v1/topics/orders");
    open(2, "/v1/topics/orders");
    assertThat(subscriptions()).isEqualTo(2);

    change("'stream': 1, 'close': true");
    Await.await().until(() -> subscriptions() == 1);
    lines.close();
    Await.await().until(() -> subscriptions() == 0);
    assertThat(change("'stream': 2, 'close': true")).isEqualTo(404);
  }

  private int subscriptions() {
    return Await.join(node.topics().describe("orders")).map(it -> it.subscribers()).orElse(0);
  }

  @Test
  void refusesWhatIsNoSubscriptionAndGoesOn() throws IOException, InterruptedException {
    int stream = 0;
    for (String target :
        new String[] {
          "/v1/streams", "/v1/topics", "/v1/topics/orders/anycast", "/v1/topics/orders?form=1", "%"
        }) {
      Map<String, String> event = open(++stream, target);
      assertThat(event).as(target).containsEntry("event", "refused");
      assertThat(event.get("data")).as(target).contains("\"status\":40");
    }
    assertThat(change("'open': '/v1/topics/orders'")).isEqualTo(400);
    assertThat(open(++stream, "/v1/topics/orders")).containsEntry("event", "subscribed");
  }
}
