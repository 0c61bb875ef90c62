package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.Lease;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes without data directories stay in their ring, and clients notice its replacement. */
@Tag("long")
final class SimulatedIdentityTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration TTL = Duration.ofHours(1);

  private static SimulatedRing<Kringle> start(int nodes, long seed) {
    return SimulatedRing.builder().nodes(nodes).seed(seed).withoutDataDirectories().start();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void founderPartitionedWhileChangingIdDoesNotFoundNewRing(long seed) {
    try (var ring = start(3, seed)) {
      ring.run(Duration.ofSeconds(30));
      Kringle founder = ring.node(0);
      ring.node(1).leases().acquire("held", TTL, MINUTE).await();
      Id from = Id.ofHex(founder.id());
      String target = EvenIds.at(from.fraction() + 0.01, from).toString();
      founder.feature(MoveService.class).start(founder.id(), target, TTL).await();

      ring.await(() -> founder.id().equals(target), MINUTE);
      ring.partition(List.of(0), List.of(1, 2));
      ring.run(Duration.ofSeconds(8));
      assertThat(founder.health().await().isReady()).isFalse();

      ring.heal();
      ring.run(MINUTE);
      assertThat(founder.members().list().await().health().problems()).isEmpty();
      assertThat(founder.leases().tryAcquire("held", TTL).await()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aClientLosesItsLeaseAndEndsWhenItsOnlyMemberReturnsEmpty(long seed) {
    try (var ring = start(1, seed)) {
      int client = ring.addClient();
      Lease lease = ring.joined(client).await().leases().acquire("held", TTL, MINUTE).await();

      ring.crash(0);
      ring.restart(0);
      ring.joined(0).await();
      ring.run(Duration.ofSeconds(4));

      assertThat(lease.isValid()).isFalse();
      assertThat(ring.isUp(client)).isFalse();
      ring.restart(client);
      assertThat(ring.joined(client).await().leases().tryAcquire("held", TTL).await()).isPresent();
    }
  }
}
