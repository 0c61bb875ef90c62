package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Ends the use of a lease without releasing it. It needs the stack of the node. */
final class EndedHolderTest {
  private static final Duration TTL = Duration.ofSeconds(20);
  private static final LeaseSpec SPEC =
      new LeaseSpec("a", false, TTL, Duration.ZERO, Optional.empty());

  @Test
  void aLeaseIsNotRenewedAfterItsHolderHasEnded() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      Holder holder = new Holder();
      ring.member(0)
          .instance()
          .inStep(stack ->
              stack.layer(LeasesLayer.class).client().acquire(SPEC, any -> {}).heldBy(holder));
      ring.await(() -> holder.renewals == 3, TTL);
      ring.run(Duration.ofMillis(100));

      holder.hasEnded = true;
      ring.run(TTL);

      assertThat(ring.node(0).leases().status("a").await()).isEmpty();
    }
  }

  private static final class Holder implements LocalLease.Holder {
    private boolean hasEnded;
    private int renewals;

    @Override
    public boolean hasEnded() {
      return hasEnded;
    }

    @Override
    public void extended(long validUntil) {
      renewals++;
    }

    @Override
    public void lost() {}
  }
}
