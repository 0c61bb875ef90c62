package io.kringle.pubsub.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.TopicMessage;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What no member of a group could handle, in Java and over HTTP. */
@Tag("integration")
final class DeadLettersHttpTest extends GatewayFixture {
  private static final GroupOptions HASTY =
      GroupOptions.DEFAULT.maxAttempts(3).retryDelay(Duration.ofMillis(1));

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static List<TopicMessage> deadLetters(String topic) {
    return Await.join(node.topics().deadLetters(topic, "crew", 0));
  }

  @Test
  void poisonMessageIsDeadLetteredAndCanBeRepublished() throws Exception {
    BlockingQueue<TopicMessage> handed = new LinkedBlockingQueue<>();
    Await.join(
        node.topics()
            .join(
                "poison",
                "crew",
                message -> {
                  handed.add(message);
                  if (message.text().equals("bad")) {
                    throw new IllegalStateException("thrown for a test");
                  }
                },
                HASTY));
    Await.join(node.topics().publish("poison", "bad"));
    for (int delivery = 1; delivery <= 3; delivery++) {
      TopicMessage message = Await.next(handed);
      assertThat(message.text()).isEqualTo("bad");
      assertThat(message.delivery()).isEqualTo(delivery);
    }
    Await.await().until(() -> deadLetters("poison").size() == 1);
    Await.join(node.topics().publish("poison", "good"));
    assertThat(Await.next(handed).text()).isEqualTo("good");

    JsonNode listed = json(get("/v1/topics/poison/groups/crew/dead-letters"));
    assertThat(listed.path("topic").asString())
        .isEqualTo(node.topics().deadLetterTopic("poison", "crew"))
        .isEqualTo("dead-letters/crew/poison");
    assertThat(listed.path("messages")).hasSize(1);
    JsonNode letter = listed.path("messages").get(0);
    assertThat(letter.path("message").asLong()).isEqualTo(1);
    assertThat(letter.path("value").asString()).isEqualTo("bad");
    assertThat(letter.at("/failure/attempts").asInt()).isEqualTo(3);
    assertThat(letter.at("/failure/reason").asString()).contains("thrown for a test");
    assertThat(json(get("/v1/topics/poison/groups/crew/dead-letters?after=1")).path("messages"))
        .isEmpty();

    String again = "/v1/topics/poison/groups/crew/dead-letters?message=";
    JsonNode published = json(send(at(again + 1).POST(BodyPublishers.noBody())));
    assertThat(published.path("sequence").asLong()).isEqualTo(3);
    TopicMessage back = Await.next(handed);
    assertThat(back.payload()).isEqualTo(utf8("bad"));
    assertThat(back.sequence()).isEqualTo(3);
    assertThat(json(send(at(again + 1).POST(BodyPublishers.noBody()))).path("sequence").asLong())
        .as("once")
        .isEqualTo(3);
    assertProblem(send(at(again + 9).POST(BodyPublishers.noBody())), 404);
    assertProblem(send(at(again + "x").POST(BodyPublishers.noBody())), 400);
  }

  @Test
  void aLargeMessageBecomesADeadLetterWhole() {
    byte[] large = new byte[3 << 20];
    large[17] = 5;
    Await.join(
        node.topics()
            .join(
                "large",
                "crew",
                message -> {
                  throw new IllegalStateException("thrown for a test");
                },
                HASTY));
    Await.join(node.topics().publish("large", large));
    Await.await().until(() -> deadLetters("large").size() == 1);
    assertThat(deadLetters("large").get(0).payload()).isEqualTo(large);
  }
}
