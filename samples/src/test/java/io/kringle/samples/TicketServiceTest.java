package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a service on simulated nodes: no number is issued twice. */
@Tag("long")
class TicketServiceTest {
  private static final Duration BETWEEN_CUSTOMERS = Duration.ofMillis(100);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** The numbers issued on all nodes. */
  private final List<Integer> drawn = new ArrayList<>();

  @Test
  void theSequenceContinuesAfterACrash() {
    try (SimulatedRing<TicketService> ring =
        SimulatedRing.builder().nodes(5).seed(7).service(TicketService::new).start()) {
      assertThat(ring.service(0).next("bakery").await()).isEqualTo(1);

      ring.run(Duration.ofSeconds(30));
      ring.crash(0);
      ring.await(ring::isWhole, Duration.ofMinutes(1));

      assertThat(ring.service(1).next("bakery").await()).isEqualTo(2);
    }
  }

  @Test
  void noNumberIsIssuedTwiceDuringAPartition() {
    try (SimulatedRing<TicketService> ring =
        SimulatedRing.builder().nodes(24).seed(7).service(TicketService::new).start()) {
      queueUp(ring, 50);
      ring.await(() -> drawn.size() == 50, MINUTE);

      ring.cutInHalf();
      queueUp(ring, 300);
      ring.heal();
      ring.await(ring::isWhole, MINUTE);
      ring.run(Duration.ofSeconds(10));
      int before = drawn.size();
      queueUp(ring, 50);
      ring.await(() -> drawn.size() == before + 50, MINUTE);

      assertThat(drawn).as(ring.toString()).doesNotHaveDuplicates();
      assertThat(before).as("customers served until the partition healed").isGreaterThan(150);
    }
  }

  /** Sends ten customers per second to the nodes in turn. */
  private void queueUp(SimulatedRing<TicketService> ring, int customers) {
    for (int i = 0; i < customers; i++) {
      ring.service(i * 7 % ring.size()).next("bakery").thenAccept(drawn::add);
      ring.run(BETWEEN_CUSTOMERS);
    }
  }
}
