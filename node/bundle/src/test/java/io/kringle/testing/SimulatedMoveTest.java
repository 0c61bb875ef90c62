package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A move takes a lease, and the store shows that the node serves afterwards. */
final class SimulatedMoveTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @Test
  void aMovedNodeKeepsItsApiAndItsTimers() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).start()) {
      Kringle node = ring.node(1);
      node.store().put("key", "value").await();
      ring.run(Duration.ofSeconds(30));
      AtomicInteger fired = new AtomicInteger();
      var _ = node.clock().after(LIMIT, fired::incrementAndGet);
      String target = "7".repeat(40);

      node.feature(MoveService.class).start(node.id(), target, LIMIT).await();
      ring.run(LIMIT.plusSeconds(1));

      assertThat(node.id()).isEqualTo(target);
      assertThat(node.store().get("key").await().text()).contains("value");
      assertThat(fired).hasValue(1);
    }
  }
}
