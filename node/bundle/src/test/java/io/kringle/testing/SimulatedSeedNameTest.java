package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Complete nodes behind one unreliable seed name, whose addresses change at each start. */
class SimulatedSeedNameTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @Test
  void membersThatAllRestartAtNewAddressesKeepTheirRingAndTheirClient() {
    SimulatedRing.builder()
        .nodes(3)
        .withSeedName()
        .forSeeds(
            1,
            3,
            ring -> {
              Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
              ring.run(Duration.ofSeconds(20));
              client.store().put("key", "before").await();

              IntStream.range(0, 3).forEach(ring::vanish);
              IntStream.range(0, 3).forEach(ring::restart);
              ring.await(ring::isWhole, LIMIT);
              ring.run(Duration.ofSeconds(20));

              assertThat(client.store().get("key").await().text()).contains("before");
              assertThat(client.store().put("key", "after").await().written()).isTrue();
              assertThat(ring.node(0).health().await().problems()).isEmpty();
            });
  }

  @Test
  void moreMembersWithoutDataDirectoriesThanExpectedFormOneRing() {
    Map<String, ?> pod = Map.of("seeds", List.of("kringle:7400"), "expect", 2);
    SimulatedRing.builder()
        .nodes(1)
        .withSeedName()
        .withoutDataDirectories()
        .forSeeds(
            1,
            3,
            ring -> {
              ring.crash(0);
              List<Integer> pods = IntStream.range(0, 5).mapToObj(any -> ring.add(pod)).toList();
              ring.await(ring::isWhole, LIMIT);

              assertThat(pods.stream().map(each -> ring.node(each).describe().await().ringId()))
                  .containsOnly(ring.node(1).describe().await().ringId());
            });
  }
}
