package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.Lease;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the fencing example of docs/guides/leases.md. */
class PausedHolderTest {

  @Test
  void aPausedHolderCannotOverwriteItsSuccessor() {
    Duration ttl = Duration.ofSeconds(10);
    Duration minute = Duration.ofMinutes(1);
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      Lease first = ring.node(0).leases().acquire("report", ttl, minute).await();
      KringleStore slow = ring.node(0).store().guardedBy(first);
      ring.pause(0, minute); // a long garbage collection, just before the write
      ring.run(ttl.multipliedBy(2));

      Lease second = ring.node(1).leases().acquire("report", ttl, minute).await();
      ring.node(1).store().guardedBy(second).put("report", "new").await();

      ring.run(minute); // node 0 wakes up and continues where it was
      assertThatThrownBy(() -> slow.put("report", "stale").await())
          .hasFieldOrPropertyWithValue("kind", KringleException.Kind.FENCED);

      assertThat(ring.node(2).store().get("report").await().text()).contains("new");
    }
  }
}
