package io.kringle.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node that was suspended, or cut off alone, is found dead by others that live, and finds them
 * dead; it is back among the leaves of all of them soon after its network is.
 */
class RingSuspensionTest {
  private static final Duration SOON = Duration.ofSeconds(5);

  /**
   * @param stands for how long the node handles nothing, ms
   * @param network for how much longer its network is away, ms
   */
  @ParameterizedTest
  @CsvSource({
    "5,3500,0",
    "5,3500,2000",
    "20,3500,500",
    "20,3500,2000",
    "20,12000,1500",
    "3,3500,3000",
    "20,0,6000"
  })
  @Tag("integration")
  void aSuspendedNodeIsInAllLeafSetsAgainWithinFiveSeconds(int size, int stands, int network) {
    for (long seed = 1; seed <= TestSize.of(3, 10); seed++) {
      RingFixture ring = RingFixture.byReference(seed, size);
      ring.simulation.run(Duration.ofMinutes(2));
      Peer victim = ring.live().get((int) (seed % size));
      List<Id> others =
          ring.live().stream().filter(peer -> !peer.equals(victim)).map(Peer::id).toList();
      ring.simulation.network().partition(List.of(victim.id()), others);
      ring.simulation.pause(victim.id(), Duration.ofMillis(stands));
      ring.live().stream()
          .filter(peer -> !peer.equals(victim))
          .forEach(peer -> ring.rings.get(peer.id()).suspect(victim));
      ring.simulation.run(Duration.ofMillis(stands));
      ring.live().stream()
          .filter(peer -> !peer.equals(victim))
          .forEach(peer -> ring.rings.get(victim.id()).suspect(peer));
      ring.simulation.run(Duration.ofMillis(network));
      assertThat(others).noneMatch(other -> ring.rings.get(other).leafSet().contains(victim.id()));

      ring.simulation.network().heal();
      ring.awaitExact(SOON);
    }
  }
}
