package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What a simulated node keeps when it restarts, loses its disk or moves to another id. */
final class SimulatedDisksTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static boolean survivesACrash(SimulatedRingBuilder<Kringle> builder) {
    try (SimulatedRing<Kringle> ring = builder.nodes(1).start()) {
      ring.node(0).store().put("key", "value").await();
      ring.crash(0);
      ring.restart(0);
      return ring.joined(0).await().store().get("key").await().isPresent();
    }
  }

  @Test
  void onlyANodeWithADataDirectoryKeepsItsRecords() {
    assertThat(survivesACrash(SimulatedRing.builder())).isTrue();
    assertThat(survivesACrash(SimulatedRing.builder().withoutDataDirectories())).isFalse();
  }

  @Test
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

  @Test
  void aMovedNodeKeepsItsApiAndItsTimers() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).start()) {
      Kringle node = ring.node(1);
      node.store().put("key", "value").await();
      ring.run(Duration.ofSeconds(30));
      AtomicInteger fired = new AtomicInteger();
      var unused = node.clock().after(LIMIT, fired::incrementAndGet);
      String target = "7".repeat(40);

      node.feature(MoveService.class).start(node.id(), target, Optional.empty(), LIMIT).await();
      ring.run(LIMIT.plusSeconds(1));

      assertThat(node.id()).isEqualTo(target);
      assertThat(node.store().get("key").await().text()).contains("value");
      assertThat(fired).hasValue(1);
    }
  }
}
