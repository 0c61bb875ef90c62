package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.RingHealth;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A ring is ok only if any one of its nodes can be lost. */
class RingHealthTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static RingHealth health(SimulatedRing<Kringle> ring) {
    return ring.get(ring.node(0).members().list(), LIMIT).health();
  }

  @ParameterizedTest
  @CsvSource({
    "1, 3, only one replica, run at least three nodes",
    "2, 3, only two replicas, run at least three nodes",
    "4, 1, only one replica, set kringle.replicas to 3"
  })
  void fewerThanThreeReplicasAreARisk(int nodes, String replicas, String cause, String remedy) {
    try (var ring = SimulatedRing.builder().nodes(nodes).set("replicas", replicas).start()) {
      ring.run(LIMIT);

      RingHealth health = health(ring);
      assertThat(health.state()).isEqualTo(RingHealth.State.DEGRADED);
      assertThat(health.problems()).isEmpty();
      assertThat(health.risks()).singleElement().asString().contains(cause, remedy);
      assertThat(ring.get(ring.node(0).metrics(), LIMIT)).contains("kringle_health_risks 1.0");
    }
  }

  @Test
  void threeReplicasInsteadOfFiveAreOkWithAWarning() {
    try (var ring = SimulatedRing.builder().nodes(3).set("replicas", "5").start()) {
      ring.run(LIMIT);

      assertThat(health(ring).isOk()).isTrue();
      assertThat(health(ring).warnings()).singleElement().asString().contains("replicas is 5");
    }
  }
}
