package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.JsonValues;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import tools.jackson.databind.node.ObjectNode;

/** Messages arrive byte for byte over server-sent events, and are printed so. */
@Tag("integration")
class MessagesOverHttpTest {
  private static Kringle node;
  private static EventStreamReader events;

  @BeforeContainer
  static void start() throws IOException {
    // Whatever can come between two pieces of a message does.
    node =
        Kringle.builder().http("127.0.0.1:0").set("http-gateway.heartbeat", "1ms").startAndWait();
    NodeClient http = new NodeClient(URI.create("http://" + node.httpEndpoint().orElseThrow()));
    events = http.get("/v1/topics/t").stream();
    assertThat(events.next())
        .get()
        .extracting(EventStreamReader.Event::type)
        .isEqualTo("subscribed");
  }

  @AfterContainer
  static void stop() throws IOException {
    events.close();
    node.close();
  }

  /** Any bytes, and above all text that means something to the format. */
  @Provide
  Arbitrary<byte[]> payloads() {
    Arbitrary<byte[]> any = Arbitraries.bytes().array(byte[].class).ofMaxSize(40);
    Arbitrary<byte[]> text =
        Arbitraries.strings()
            .withChars("\r\n :\0\uFEFF\u2028\u0085da\u00e4{}\"")
            .ofMaxLength(12)
            .map(chars -> chars.getBytes(StandardCharsets.UTF_8));
    return Arbitraries.oneOf(any, text);
  }

  private static EventStreamReader.Event roundTrip(byte[] payload) throws IOException {
    node.topics()
        .publish("t", payload)
        .toCompletableFuture()
        .orTimeout(60, TimeUnit.SECONDS)
        .join();
    return events.next().orElseThrow();
  }

  @Property(tries = 400)
  void everyMessageArrivesByteForByte(@ForAll("payloads") byte[] payload) throws IOException {
    assertThat(roundTrip(payload).bytes()).isEqualTo(payload);
  }

  @Example
  void textWithCarriageReturnsTravelsAsBinary() throws IOException {
    for (String text : new String[] {"a\rb", "a\r\nb", "\r", "end\r"}) {
      EventStreamReader.Event event = roundTrip(text.getBytes(StandardCharsets.UTF_8));
      assertThat(event.type()).isEqualTo("binary");
      assertThat(event.bytes()).asString(StandardCharsets.UTF_8).isEqualTo(text);
    }
    assertThat(roundTrip("a\n\nb".getBytes(StandardCharsets.UTF_8)))
        .extracting(EventStreamReader.Event::type, EventStreamReader.Event::data)
        .containsExactly("message", "a\n\nb");
  }

  /** Around the borders of the pieces that it leaves in. */
  @Example
  void aLargeMessageArrivesWhole() throws IOException {
    for (int size : new int[] {24_575, 24_576, 24_577, 49_152, 3_000_000}) {
      byte[] payload = new byte[size];
      new Random(size).nextBytes(payload);
      assertThat(roundTrip(payload).bytes()).isEqualTo(payload);
      byte[] text = "ü€ in lines\n".repeat(size / 15).getBytes(StandardCharsets.UTF_8);
      EventStreamReader.Event event = roundTrip(text);
      assertThat(event.type()).isEqualTo("message");
      assertThat(event.bytes()).isEqualTo(text);
    }
  }

  private static String printed(String value) {
    ObjectNode line = CommandJson.MAPPER.createObjectNode();
    JsonValues.put(line, value.getBytes(StandardCharsets.UTF_8));
    return line.toString();
  }

  @Example
  void jsonIsPrintedDigitForDigitAndAllElseAsAString() {
    assertThat(printed("1.10")).isEqualTo("{\"value\":1.10}");
    assertThat(printed("1E400")).isEqualTo("{\"value\":1E400}");
    assertThat(printed("{\"a\": [1.0, null]}")).isEqualTo("{\"value\":{\"a\": [1.0, null]}}");
    assertThat(printed("a\rb")).isEqualTo("{\"value\":\"a\\rb\"}");
    assertThat(printed("hello")).isEqualTo("{\"value\":\"hello\"}");
    assertThat(printed("\"hello\"")).isEqualTo("{\"value\":\"\\\"hello\\\"\"}");
    assertThat(printed("1 2")).isEqualTo("{\"value\":\"1 2\"}");
    assertThat(printed("{}\n")).isEqualTo("{\"value\":\"{}\\n\"}");
    assertThat(printed("")).isEqualTo("{\"value\":\"\"}");
  }
}
