package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleTopics;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A subscribed topic takes memory on one server, and a subscription at a limit fails at once. */
@Tag("integration")
final class ManyTopicsTest {
  private static final int MAX_TOPICS = 100;

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(3)
          .set("topics.max-topics", MAX_TOPICS)
          .seed(1)
          .inlineHandlers()
          .start();
  private final KringleTopics topics =
      ring.joined(ring.add(Map.of("client", true, "topics.max-topics", 1_000))).await().topics();
  private final List<String> received = new ArrayList<>();

  @AfterEach
  void close() {
    ring.close();
  }

  private void subscribe(int room) {
    topics.subscribe("room." + room, message -> received.add(message.topic())).await();
  }

  @Test
  void oneClientSubscribesToMoreTopicsThanOneServerHolds() {
    int rooms = 3 * MAX_TOPICS / 2;

    IntStream.range(0, rooms).forEach(this::subscribe);
    IntStream.range(0, rooms).forEach(room -> topics.publish("room." + room, "hello").await());
    ring.run(Duration.ofSeconds(1));

    assertThat(received).hasSize(rooms).doesNotHaveDuplicates();
  }

  @Test
  void subscriptionBeyondTheLimitFailsAtOnceAndNamesIt() {
    Duration[] began = {Duration.ZERO};

    assertThatThrownBy(() ->
            IntStream.rangeClosed(0, 3 * MAX_TOPICS)
                .forEach(room -> {
                  began[0] = ring.now();
                  subscribe(room);
                }))
        .isInstanceOfSatisfying(
            KringleException.class,
            failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.OVERLOADED))
        .hasMessageContaining("kringle.topics.max-topics");
    assertThat(ring.now().minus(began[0])).isLessThan(Duration.ofMillis(500));
  }
}
