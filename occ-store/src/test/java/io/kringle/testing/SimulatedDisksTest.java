package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a simulated node keeps when it restarts, loses its disk or moves to another id. */
final class SimulatedDisksTest {
  private static boolean survivesACrash(SimulatedRingBuilder<Kringle> builder) {
    try (SimulatedRing<Kringle> ring = builder.nodes(1).start()) {
      ring.node(0).store().put("key", "value").await();
      ring.crash(0);
      ring.restart(0);
      return ring.joined(0).await().store().get("key").await().isPresent();
    }
  }

  @Test
  @Tag("integration")
  void onlyANodeWithADataDirectoryKeepsItsRecords() {
    assertThat(survivesACrash(SimulatedRing.builder())).isTrue();
    assertThat(survivesACrash(SimulatedRing.builder().withoutDataDirectories())).isFalse();
  }

  @Test
  @Tag("integration")
  void aNodeThatLosesItsIdReturnsAtItsAddress() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      ring.run(Duration.ofSeconds(10));
      Kringle before = ring.node(1);
      ring.crash(1);
      ring.loseDiskAndId(1);
      ring.restart(1);

      Kringle after = ring.joined(1).await();

      assertThat(after.id()).isNotEqualTo(before.id());
      assertThat(after.endpoint()).isEqualTo(before.endpoint());
    }
  }
}
