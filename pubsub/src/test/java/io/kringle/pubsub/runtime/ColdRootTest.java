package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleTopic;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ColdRootTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int TOPICS = 100;

  @Test
  void aNodeBecomesTheRootOfTopicsOnDiskWithoutBlocking() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(1).seed(1).inlineHandlers().start()) {
      publishToAll(ring, "old");
      ring.run(Duration.ofSeconds(5));
      SimulatedMisses.restartCold(ring);
      ring.run(Duration.ofSeconds(30));
      long readsAtStart = SimulatedMisses.blockingReads(ring);
      List<String> received = new ArrayList<>();

      IntStream.range(0, TOPICS)
          .mapToObj(i -> topic(ring, i).subscribe(received::add))
          .toList()
          .forEach(subscription -> ring.get(subscription, LIMIT));
      publishToAll(ring, "new");
      ring.run(Duration.ofSeconds(1));

      assertThat(received).hasSize(TOPICS).containsOnly("new");
      assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
    }
  }

  private static void publishToAll(SimulatedRing<Kringle> ring, String message) {
    IntStream.range(0, TOPICS).forEach(i -> ring.get(topic(ring, i).publish(message), LIMIT));
  }

  private static KringleTopic<String> topic(SimulatedRing<Kringle> ring, int number) {
    return ring.node(0).topics().topic("news-" + number, String.class);
  }
}
