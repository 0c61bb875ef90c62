package io.kringle.ring.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests the choice of replicas. Each letter of a text is the zone of one node, in ring order. */
class ZonesTest {
  private static List<Integer> replicas(String zones, int owner, int count) {
    List<Integer> ring = IntStream.range(0, zones.length()).boxed().toList();
    return Zones.replicas(ring, owner, count, 8, node -> zones.substring(node, node + 1));
  }

  @Test
  void choosesTheNearestNodeOfEachZone() {
    assertThat(replicas("aaabbbccc", 1, 3)).containsExactly(1, 3, 8);
    assertThat(replicas("aaabbbccc", 2, 3)).containsExactly(2, 3, 8);
  }

  @Test
  void choosesTheNeighboursInOneZoneAndWithAZoneForEachNode() {
    assertThat(replicas("aaaaaaa", 0, 5)).containsExactly(0, 1, 6, 2, 5);
    assertThat(replicas("abcdefg", 0, 5)).containsExactly(0, 1, 6, 2, 5);
    assertThat(replicas("aa", 1, 3)).containsExactly(1, 0);
  }

  @Test
  void looksNoFartherThanTheLeafSet() {
    assertThat(replicas("aaaaaaaabcaaaaaaaaaa", 0, 3)).containsExactly(0, 8, 1);
  }

  @Property(tries = 300)
  void replicaCountsPerZoneDifferByAtMostOneWhereNodesSuffice(
      @ForAll @Size(min = 1, max = 17) List<@IntRange(max = 4) Integer> zones,
      @ForAll @IntRange(min = 1, max = 9) int count) {
    List<Integer> chosen = Zones.spread(zones, count, String::valueOf);

    assertThat(chosen).hasSize(Math.min(count, zones.size())).startsWith(zones.get(0));
    int most = chosen.stream().mapToInt(z -> Collections.frequency(chosen, z)).max().orElseThrow();
    for (int zone : zones) {
      assertThat(Collections.frequency(chosen, zone))
          .isGreaterThanOrEqualTo(Math.min(most - 1, Collections.frequency(zones, zone)));
    }
  }
}
