package io.kringle.pubsub.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.fixtures.StreamWorker;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests programs that answer anycasts over HTTP. */
@Tag("integration")
final class AnycastAcceptorTest extends GatewayFixture {
  private static StreamWorker acceptor(String topic) {
    return new StreamWorker(node, "/v1/topics/" + topic + "/anycast");
  }

  private static KringleFuture<byte[]> anycast(String topic, Duration timeout) {
    return node.topics().anycast(topic, "knead".getBytes(UTF_8), timeout);
  }

  private static void assertFails(KringleFuture<byte[]> sent, KringleException.Kind kind) {
    assertThatThrownBy(sent::await)
        .isInstanceOfSatisfying(
            KringleException.class, failure -> assertThat(failure.kind()).isEqualTo(kind));
  }

  @Test
  void resultIsTheReplyAndFailureDeclines() throws IOException {
    try (StreamWorker baker = acceptor("dough")) {
      KringleFuture<byte[]> accepted = anycast("dough", Await.LIMIT);
      JsonNode offer = baker.next();
      assertThat(offer.path("value").asString()).isEqualTo("knead");
      baker.answer(offer, "", "done");
      assertThat(accepted.await()).asString(UTF_8).isEqualTo("done");

      KringleFuture<byte[]> declined = anycast("dough", Await.LIMIT);
      baker.answer(baker.next(), "?failed", "tired");
      assertFails(declined, KringleException.Kind.NO_ACCEPTOR);
    }
  }

  @Test
  void busyProgramDeclines() throws IOException {
    try (StreamWorker baker = acceptor("busy")) {
      KringleFuture<byte[]> first = anycast("busy", Await.LIMIT);
      JsonNode offer = baker.next();

      assertFails(anycast("busy", Await.LIMIT), KringleException.Kind.NO_ACCEPTOR);

      baker.answer(offer, "", "done");
      assertThat(first.await()).asString(UTF_8).isEqualTo("done");
    }
  }

  @Test
  void outcomeIsUnknownIfTheProgramDisconnectsWithTheMessage() throws IOException {
    KringleFuture<byte[]> sent;
    try (StreamWorker baker = acceptor("lost")) {
      sent = anycast("lost", Duration.ofSeconds(3));
      baker.next();
    }

    assertFails(sent, KringleException.Kind.OUTCOME_UNKNOWN);
    Await.await()
        .untilAsserted(
            () -> assertThat(node.topics().publish("lost", "x").await().subscribers()).isZero());
  }
}
