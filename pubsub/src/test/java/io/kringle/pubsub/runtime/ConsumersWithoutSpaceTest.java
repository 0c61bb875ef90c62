package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleTopics;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.replication.SpaceLevel;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Consumer groups and durable subscriptions on a ring whose disks are full. */
final class ConsumersWithoutSpaceTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final SubscribeOptions DURABLE = SubscribeOptions.DEFAULT.durable("archive");

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(3).inlineHandlers().start();
  private final KringleTopics topics = ring.node(0).topics();
  private final List<String> received = new ArrayList<>();
  private final TopicHandler handler = message -> received.add(message.text());

  @AfterEach
  void close() {
    ring.close();
  }

  @Test
  void aNewGroupFailsWithTheCause() {
    setSpace(SpaceLevel.FULL);

    assertLacksSpace(topics.join("news", "mail", handler, GroupOptions.DEFAULT));
  }

  @Test
  void aNewDurableSubscriptionFailsWithTheCause() {
    setSpace(SpaceLevel.FULL);

    assertLacksSpace(topics.subscribe("news", handler, DURABLE));
  }

  @Test
  void aSubscriberThatResumesAfterAnInternalRestartWaitsForSpace() {
    ring.get(topics.subscribe("news", handler, DURABLE), MINUTE);
    ring.fullDisk(0, true);
    var _ = topics.publish("other", "a write that the disk fails");
    ring.run(Duration.ofSeconds(1));
    setSpace(SpaceLevel.FULL);
    ring.fullDisk(0, false);
    ring.await(
        () -> ring.log(0).stream().anyMatch(line -> line.contains("restarts within")), MINUTE);
    ring.run(Duration.ofSeconds(30));

    setSpace(SpaceLevel.OK);
    ring.get(ring.node(1).topics().publish("news", "after"), MINUTE);
    ring.await(() -> received.contains("after"), MINUTE);

    assertThat(received).containsExactly("after");
  }

  private void assertLacksSpace(CompletionStage<?> call) {
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> ring.get(call, MINUTE))
        .withMessageContaining("store.reserve")
        .extracting(KringleException::kind)
        .isEqualTo(KringleException.Kind.UNAVAILABLE);
  }

  private void setSpace(SpaceLevel level) {
    for (int node = 0; node < ring.size(); node++) {
      RingInspector.disk(ring, node).spaceLevel(level);
    }
    ring.run(Duration.ofSeconds(5));
  }
}
