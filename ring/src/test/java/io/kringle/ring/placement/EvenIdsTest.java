package io.kringle.ring.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shares of rings that grow by assigned ids, as multiples of the mean. */
class EvenIdsTest {
  /** Five founders and two more nodes are at exactly 1.4, apart from the rounding of positions. */
  private static final double ROUNDING = 1e-4;

  private final SplittableRandom random = new SplittableRandom(42);

  private record Worst(double ledUpToTen, double led, double stored) {}

  private Worst grow(int founders, IntFunction<String> zoneOf) {
    Map<Id, String> zones = new TreeMap<>();
    Worst worst = new Worst(0, 0, 0);
    for (int size = 1; size <= 100; size++) {
      String zone = zoneOf.apply(size);
      List<Id> near = zones.keySet().stream().filter(id -> zone.equals(zones.get(id))).toList();
      Id key = Id.random(random);
      zones.put(
          size <= founders
              ? EvenIds.founder(size - 1, founders, key)
              : EvenIds.next(zones.keySet(), near, Arc.CIRCLE, key),
          zone);
      if (size >= Math.max(3, founders)) {
        List<Id> ring = List.copyOf(zones.keySet());
        double[] led = EvenIds.ledShares(ring);
        double[] stored = new double[size];
        List<Integer> nodes = IntStream.range(0, size).boxed().toList();
        for (int owner : nodes) {
          Zones.replicas(nodes, owner, 3, 8, node -> zones.get(ring.get(node)))
              .forEach(node -> stored[node] += led[owner]);
        }
        double most = size * Arrays.stream(led).max().orElseThrow();
        worst =
            new Worst(
                Math.max(worst.ledUpToTen(), size <= 10 ? most : 0),
                Math.max(worst.led(), most),
                Math.max(worst.stored(), size * Arrays.stream(stored).max().orElseThrow() / 3));
      }
    }
    return worst;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  @Tag("integration")
  void sharesAreEvenAtEverySizeUpTo100(int founders) {
    for (int run = 0; run < 5; run++) {
      Worst worst = grow(founders, node -> "host" + node);
      assertThat(worst.ledUpToTen()).isLessThan(1.4 + ROUNDING);
      assertThat(worst.led()).isLessThan(1.7);
      assertThat(worst.stored()).isLessThan(1.4);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void threeZonesKeepLedSharesEven(int founders) {
    Worst worst = grow(founders, node -> "zone" + node % 3);
    assertThat(worst.ledUpToTen()).isLessThan(1.4 + ROUNDING);
    assertThat(worst.led()).isLessThan(1.7);
    assertThat(worst.stored()).isLessThan(2.2);
  }

  @Test
  void anAssignedIdKeepsItsKeyAndStaysInItsSector() {
    Id key = Id.random(random);
    List<Id> taken = IntStream.of(0, 5, 6, 8).mapToObj(n -> EvenIds.at(n / 10.0, Id.ZERO)).toList();
    Id id = EvenIds.next(taken, List.of(), new Arc(taken.get(1), taken.get(3)), key);

    assertThat(id.fraction()).isBetween(0.699, 0.701);
    assertThat(EvenIds.haveSameKey(id, key)).isTrue();
    assertThat(EvenIds.haveSameKey(id, key.next())).isFalse();
  }
}
