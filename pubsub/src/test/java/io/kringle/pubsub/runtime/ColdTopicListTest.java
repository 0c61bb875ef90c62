package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ColdTopicListTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void listingTopicsThatAreOnDiskBlocksNoNode() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start()) {
      ring.get(ring.node(0).topics().topic("news", String.class).publish("hello"), LIMIT);
      ring.run(Duration.ofSeconds(5));
      SimulatedMisses.restartCold(ring);
      ring.run(Duration.ofSeconds(30));
      long readsAtStart = SimulatedMisses.blockingReads(ring);

      assertThat(ring.get(ring.node(0).topics().list("", ""), LIMIT).toString()).contains("news");
      assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
    }
  }
}
