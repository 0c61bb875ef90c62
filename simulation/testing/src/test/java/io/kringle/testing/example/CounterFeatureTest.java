package io.kringle.testing.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.example.CounterFeature.Counters;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A feature that no other module knows gets its messages, settings, API, metrics and health. */
class CounterFeatureTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static long increment(SimulatedRing<Kringle> ring, int node, String key) {
    return ring.get(ring.node(node).feature(Counters.class).increment(key), LIMIT);
  }

  @Test
  void allNodesReachTheOwnerOfAKey() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(3).set("counter.step", 10).start()) {
      assertThat(List.of(increment(ring, 0, "a"), increment(ring, 1, "a"), increment(ring, 2, "a")))
          .containsExactly(10L, 20L, 30L);
    }
  }

  @Test
  void metricsAndHealthIncludeTheFeature() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      List.of("a", "b", "c").forEach(key -> increment(ring, 0, key));

      assertThat(ring.get(ring.node(0).metrics(), LIMIT))
          .contains(
              "# HELP kringle_counter_keys Counters on this node", "kringle_counter_keys 3.0");
      assertThat(ring.get(ring.node(0).health(), LIMIT).warnings())
          .contains("many counters [memory-low]");
    }
  }

  @Test
  void aMisspeltSettingOfTheFeatureIsRejected() {
    assertThatThrownBy(() -> SimulatedRing.builder().set("counter.stop", 1).start())
        .hasMessageContaining("did you mean kringle.counter.step?");
  }
}
