package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.ArcChange;
import io.kringle.IdRange;
import io.kringle.Kringle;
import io.kringle.Registration;
import io.kringle.testkit.TestSize;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The arcs that listeners are told cover the ring exactly once, whatever happens to its nodes. */
@Tag("long")
class SimulatedArcsTest {

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final BigInteger CIRCLE = BigInteger.ONE.shiftLeft(160);

  /** An application that records the changes of its arc. */
  private static final class Owner {
    final List<ArcChange> changes = new ArrayList<>();
    final Registration registration;

    Owner(Kringle node) {
      registration = node.ring().listen(changes::add);
    }

    Optional<IdRange> arc() {
      return changes.isEmpty() ? Optional.empty() : changes.getLast().arc();
    }

    /** Replays the changes for one id, which must be gained and lost alternately. */
    boolean owns(String id) {
      boolean owned = false;
      for (ArcChange change : changes) {
        assertThat(owned ? change.gains(id) : change.loses(id)).as("%s", change).isFalse();
        owned = owned ? !change.loses(id) : change.gains(id);
        assertThat(change.arc().orElseThrow().contains(id)).as("%s", change).isEqualTo(owned);
      }
      return owned;
    }
  }

  @Test
  void arcsCoverSmallRingWithoutOverlapUnderFaults() {
    builder(7).forSeeds(1, TestSize.of(2, 4), SimulatedArcsTest::runFaults);
  }

  @Test
  void arcsCoverRingLargerThanLeafSetWithoutOverlap() {
    builder(20).forSeeds(1, 1, SimulatedArcsTest::runFaults);
  }

  @Test
  void arcsCoverRingWithoutOverlapForManySeeds() {
    builder(7).forSeeds(5, TestSize.of(5, 24), SimulatedArcsTest::runFaults);
    builder(20).forSeeds(2, TestSize.of(2, 4), SimulatedArcsTest::runFaults);
  }

  private static SimulatedRingBuilder<Owner> builder(int nodes) {
    return SimulatedRing.builder().nodes(nodes).service(Owner::new);
  }

  private static void runFaults(SimulatedRing<Owner> ring) {
    Random random = new Random(ring.seed());
    assertTiled(ring, live(ring));

    List<Integer> joining = List.of(ring.add(), ring.add(), ring.add());
    joining.forEach(node -> ring.get(ring.joined(node), LIMIT));
    assertTiled(ring, live(ring));

    int leaving = random.nextInt(ring.size());
    assertInheritedOnce(ring, List.of(leaving), () -> ring.get(ring.leave(leaving), LIMIT));

    List<Integer> all = live(ring);
    int first = random.nextInt(all.size());
    List<Integer> adjacent =
        IntStream.range(0, 1 + random.nextInt(3))
            .mapToObj(i -> all.get((first + i) % all.size()))
            .toList();
    assertInheritedOnce(
        ring, adjacent, () -> adjacent.forEach(random.nextBoolean() ? ring::crash : ring::vanish));

    adjacent.forEach(ring::restart);
    adjacent.forEach(node -> ring.get(ring.joined(node), LIMIT));
    assertTiled(ring, live(ring));

    List<Integer> left = live(ring).stream().filter(node -> node % 2 == 0).toList();
    List<Integer> right = live(ring).stream().filter(node -> node % 2 == 1).toList();
    ring.partition(left, right);
    ring.await(() -> isTiled(ring, left) && isTiled(ring, right), LIMIT);
    assertTiled(ring, left);
    assertTiled(ring, right);
    ring.heal();
    assertTiled(ring, live(ring));
  }

  /** Checks that each id of the departing nodes is gained once, and that nothing else changes. */
  private static void assertInheritedOnce(
      SimulatedRing<Owner> ring, List<Integer> departing, Runnable fault) {
    List<IdRange> vacated =
        departing.stream().map(node -> ring.service(node).arc().orElseThrow()).toList();
    List<Owner> survivors =
        live(ring).stream().filter(node -> !departing.contains(node)).map(ring::service).toList();
    List<Integer> before = survivors.stream().map(owner -> owner.changes.size()).toList();

    fault.run();
    assertTiled(ring, live(ring));

    List<ArcChange> changes = new ArrayList<>();
    for (int i = 0; i < survivors.size(); i++) {
      survivors.get(i).changes.stream().skip(before.get(i)).forEach(changes::add);
    }
    assertThat(changes).allMatch(change -> change.lost().isEmpty());
    List<IdRange> gained = changes.stream().flatMap(change -> change.gained().stream()).toList();
    assertThat(size(gained)).isEqualTo(size(vacated));
    for (IdRange range : gained) {
      assertThat(vacated).anyMatch(each -> each.contains(range.from()));
      assertThat(gained).filteredOn(each -> each.contains(range.from())).hasSize(1);
    }
  }

  /** Waits until the arcs tile the ring, and checks that the gains and losses add up to them. */
  private static void assertTiled(SimulatedRing<Owner> ring, List<Integer> nodes) {
    ring.await(() -> isTiled(ring, nodes), LIMIT);
    List<String> borders =
        nodes.stream()
            .flatMap(node -> ring.service(node).changes.stream())
            .map(change -> change.arc().orElseThrow())
            .flatMap(arc -> List.of(arc.from(), arc.to()).stream())
            .distinct()
            .toList();
    for (String id : borders) {
      assertThat(nodes).filteredOn(node -> ring.service(node).owns(id)).hasSize(1);
    }
    for (int node : nodes) {
      assertThat(ring.node(node).ring().arc()).isEqualTo(ring.service(node).arc());
    }
  }

  /** Whether each arc contains its node, and ends where the next one starts. */
  private static boolean isTiled(SimulatedRing<Owner> ring, List<Integer> clockwise) {
    for (int i = 0; i < clockwise.size(); i++) {
      String id = ring.node(clockwise.get(i)).id();
      Optional<IdRange> arc = ring.service(clockwise.get(i)).arc();
      Optional<IdRange> next = ring.service(clockwise.get((i + 1) % clockwise.size())).arc();
      if (arc.filter(range -> range.contains(id)).isEmpty()
          || !arc.map(IdRange::to).equals(next.map(IdRange::from))) {
        return false;
      }
    }
    return size(clockwise.stream().map(node -> ring.service(node).arc().orElseThrow()).toList())
        .equals(CIRCLE);
  }

  private static BigInteger size(List<IdRange> ranges) {
    return ranges.stream()
        .map(range ->
            range.isWholeRing()
                ? CIRCLE
                : new BigInteger(range.to(), 16)
                    .subtract(new BigInteger(range.from(), 16))
                    .mod(CIRCLE))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the running nodes in clockwise order. */
  private static List<Integer> live(SimulatedRing<Owner> ring) {
    return IntStream.range(0, ring.size())
        .filter(ring::isUp)
        .boxed()
        .sorted(Comparator.comparing(node -> ring.node(node).id()))
        .toList();
  }

  @Test
  void aSingleNodeOwnsTheWholeRingUntilItStops() {
    try (SimulatedRing<Owner> ring = builder(1).start()) {
      Kringle node = ring.node(0);
      Owner owner = ring.service(0);
      ring.await(() -> owner.arc().isPresent(), LIMIT);
      assertThat(owner.changes.get(0).gained()).singleElement().matches(IdRange::isWholeRing);
      assertThat(node.ring().owns("any key")).isTrue();

      owner.registration.close();
      ring.get(ring.joined(ring.add()), LIMIT);
      assertThat(node.ring().arc().orElseThrow().isWholeRing()).isFalse();
      assertThat(owner.changes).hasSize(1);

      ring.get(ring.stop(0), LIMIT);
      assertThat(node.ring().arc()).isEmpty();
    }
  }

  @Test
  void theNumberOfListenersIsLimited() {
    try (SimulatedRing<Owner> ring = builder(1).start()) {
      IntStream.range(1, 256).forEach(i -> ring.node(0).ring().listen(change -> {}));
      assertThatThrownBy(() -> ring.node(0).ring().listen(change -> {}))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("256 arc listeners");
    }
  }
}
