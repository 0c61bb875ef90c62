package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each address has one owner, through a crash and a partition. */
@Tag("long")
class AddressPoolTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int ADDRESSES = 10;

  /** The id of the node that has bound each address. */
  private final Map<String, String> owners = new HashMap<>();

  private final Map<String, Long> tokens = new HashMap<>();
  private final List<String> conflicts = new ArrayList<>();

  private AddressPool.Network networkOf(String node) {
    return new AddressPool.Network() {
      @Override
      public void bind(String address, long token) {
        if (owners.put(address, node) != null || token <= tokens.getOrDefault(address, 0L)) {
          conflicts.add(address + " at " + node);
        }
        tokens.put(address, token);
      }

      @Override
      public void unbind(String address) {
        owners.remove(address, node);
      }
    };
  }

  @Test
  void everyAddressHasOneOwnerThroughACrashAndAPartition() {
    try (SimulatedRing<AddressPool> ring =
        SimulatedRing.builder()
            .nodes(5)
            .service(node -> new AddressPool(node, networkOf(node.id())))
            .start()) {
      for (int i = 1; i <= ADDRESSES; i++) {
        ring.service(0).add("203.0.113." + i).await();
        ring.run(Duration.ofSeconds(2));
      }
      String crashed = ring.node(4).id();
      String isolated = ring.node(3).id();
      assertThat(owners).hasSize(ADDRESSES).containsValues(crashed, isolated);

      ring.crash(4);
      owners.values().removeIf(crashed::equals);
      ring.await(() -> owners.size() == ADDRESSES && ring.isWhole(), MINUTE);
      ring.run(MINUTE);

      ring.partition(List.of(3), List.of(0, 1, 2));
      ring.await(() -> owners.size() == ADDRESSES && !owners.containsValue(isolated), MINUTE);

      ring.heal();
      ring.run(MINUTE);
      assertThat(owners).hasSize(ADDRESSES);
      assertThat(conflicts).as(ring.toString()).isEmpty();
    }
  }
}
