package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.common.Failure;
import io.kringle.node.NodeStack;
import io.kringle.ring.Peer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What the nodes say about a node that has returned without its data. */
class SimulatedReplacedDiskTest {
  @Test
  void theLostDataIsNamedInsteadOfAnUnreachableAddress() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start()) {
      ring.run(Duration.ofSeconds(20));
      Peer before = ring.member(2).ring().self();
      ring.crash(1);
      ring.crashAndLoseDisk(2);
      ring.restart(2);
      ring.run(Duration.ofSeconds(30));

      assertThat(ring.node(0).health().await().problems().toString())
          .contains(before.endpoint() + " has lost its data")
          .doesNotContain(before.endpoint() + " is unreachable");

      NodeStack replaced = ring.member(2).instance().stack();
      replaced.unreachable(before, "that is this node");
      assertThat(replaced.explain(Failure.of(Failure.Kind.UNAVAILABLE, "no leader")).message())
          .contains("replaced disk")
          .doesNotContain(before.endpoint().toString());
    }
  }
}
