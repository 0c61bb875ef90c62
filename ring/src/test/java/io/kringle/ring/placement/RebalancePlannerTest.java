package io.kringle.ring.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import io.kringle.ring.placement.RebalancePlanner.Move;
import io.kringle.ring.placement.RebalancePlanner.Node;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Plans end with even shares, and need few moves. */
final class RebalancePlannerTest {

  private static final RebalancePlanner PLANNER = new RebalancePlanner(3, 8);

  private static List<Node> randomRing(int size, long seed, IntFunction<String> zoneOf) {
    SplittableRandom random = new SplittableRandom(seed);
    return IntStream.range(0, size)
        .mapToObj(i -> new Node(Id.random(random), zoneOf.apply(i)))
        .toList();
  }

  @Property(tries = 30)
  void aPlanBalancesTheRing(
      @ForAll @IntRange(min = 1, max = 100) int size,
      @ForAll @IntRange(min = 1, max = 7) int zones,
      @ForAll @IntRange(min = 1, max = 5) int replicas,
      @ForAll long seed) {
    RebalancePlanner planner = new RebalancePlanner(replicas, 8);
    List<Node> ring = randomRing(size, seed, i -> "zone" + i % zones);

    List<Move> moves = planner.plan(ring);

    List<Node> after = RebalancePlanner.after(ring, moves);
    assertThat(planner.peak(after).led()).isLessThanOrEqualTo(1.15);
    assertThat(planner.peak(after).stored())
        .isLessThanOrEqualTo(size % zones == 0 ? 1.15 : planner.storedLimit(ring));
    assertThat(planner.plan(after)).isEmpty();
    List<Move> rest = moves.subList(moves.size() / 2, moves.size());
    List<Node> halfway = RebalancePlanner.after(ring, moves.subList(0, moves.size() / 2));
    assertThat(planner.plan(halfway, rest)).isEqualTo(rest);
    assertThat(moves).hasSizeLessThan(size).extracting(Move::from).doesNotHaveDuplicates();
    assertThat(moves).allMatch(move -> EvenIds.haveSameKey(move.from(), move.to()));
  }

  @Property(tries = 20)
  void planningAgainAfterEveryMoveEnds(
      @ForAll @IntRange(min = 3, max = 10) int size, @ForAll long seed) {
    List<Node> ring = randomRing(size, seed, i -> "zone");

    for (int made = 0; !PLANNER.plan(ring).isEmpty(); made++) {
      assertThat(made).isLessThan(size - 1);
      ring = RebalancePlanner.after(ring, PLANNER.plan(ring).subList(0, 1));
    }
  }

  @Example
  void onlyTheMisplacedNodeMoves() {
    List<Node> ring =
        IntStream.range(0, 10)
            .mapToObj(i -> new Node(EvenIds.at(i == 7 ? 0.21 : i / 10.0, Id.ofKey("" + i)), "a"))
            .toList();

    assertThat(PLANNER.plan(ring))
        .singleElement()
        .satisfies(move -> assertThat(move.to().fraction()).isBetween(0.69, 0.71));
  }

  @Example
  void aZoneWithOneNodeStoresEverything() {
    List<Node> ring = randomRing(9, 1, i -> i == 0 ? "small" : "zone" + i % 2);

    List<Node> after = RebalancePlanner.after(ring, PLANNER.plan(ring));

    assertThat(PLANNER.peak(after).led()).isLessThanOrEqualTo(1.15);
    assertThat(PLANNER.peak(after).stored()).isBetween(2.99, 3.01);
  }
}
