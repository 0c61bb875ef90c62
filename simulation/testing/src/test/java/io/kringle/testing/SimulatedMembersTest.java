package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.kringle.Kringle;
import io.kringle.MemberChange;
import io.kringle.MemberChange.Kind;
import io.kringle.MemberList;
import io.kringle.Registration;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listing the members of a ring, and listening to their changes. */
@Tag("long")
class SimulatedMembersTest {

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration NEIGHBOUR_DELAY = Duration.ofSeconds(2);

  /** A listener that replays its changes. */
  private static final class View {
    final List<MemberChange> changes = new ArrayList<>();
    final Registration registration;
    private final Set<String> ids = new TreeSet<>();
    private int replayed;

    View(Kringle node) {
      registration = node.members().listen(changes::add);
    }

    Set<String> ids() {
      for (; replayed < changes.size(); replayed++) {
        MemberChange change = changes.get(replayed);
        String id = change.member().id();
        assertThat(ids.remove(id)).as("%s", change).isEqualTo(change.kind() != Kind.JOINED);
        if (change.kind() != Kind.DEPARTED) {
          ids.add(id);
        }
      }
      return ids;
    }

    List<String> history(String id) {
      return changes.stream()
          .filter(change -> change.member().id().equals(id))
          .map(change -> change.kind() + " " + change.member().state())
          .toList();
    }
  }

  private static List<Integer> live(SimulatedRing<?> ring) {
    return IntStream.range(0, ring.size()).filter(ring::isUp).boxed().toList();
  }

  private static Set<String> ids(SimulatedRing<?> ring, List<Integer> nodes) {
    return nodes.stream().map(node -> ring.node(node).id()).collect(Collectors.toSet());
  }

  private static MemberList list(SimulatedRing<?> ring) {
    return ring.get(ring.node(0).members().list(), LIMIT);
  }

  @Test
  void aNodeKnowsItsNameAndTagsBeforeItJoins() {
    List<RingMember> early = new ArrayList<>();
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(1)
            .set("name", "shop")
            .set("tags", List.of("zone=a", "gpu", "gpu"))
            .beforeJoin(node -> early.add(node.members().self()))
            .start()) {
      Kringle node = ring.node(0);
      RingMember self = node.members().self();

      assertThat(self)
          .extracting(RingMember::id, RingMember::name, RingMember::tags, RingMember::state)
          .containsExactly(node.id(), "shop", List.of("gpu", "zone=a"), State.UP);
      assertThat(early).containsExactly(self.withState(State.JOINING));
      ring.get(ring.stop(0), LIMIT);
      assertThat(node.members().self().state()).isEqualTo(State.STOPPED);
    }
  }

  @Test
  void theListHasEveryNodeClockwiseAsItDescribesItself() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(20).set("tags", List.of("gpu")).start()) {
      String own = ring.node(0).id();
      MemberList list = list(ring);

      assertThat(list.partial()).isFalse();
      assertThat(list.members())
          .containsExactlyElementsOf(
              live(ring).stream()
                  .map(node -> ring.node(node).members().self())
                  .sorted(
                      Comparator.comparing((RingMember each) -> each.id().compareTo(own) < 0)
                          .thenComparing(RingMember::id))
                  .toList())
          .allMatch(member -> member.name().equals(member.id().substring(0, 8)));
      assertThat(ring.get(ring.node(0).members().list(Duration.ofNanos(1)), LIMIT).partial())
          .isTrue();
    }
  }

  @Test
  void aSimulatedNodeKeepsItsOwnTagsAcrossARestart() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(3).set("name", "shop").start()) {
      int tagged = ring.add(Map.of("tags", List.of("gpu")));
      ring.get(ring.joined(tagged), LIMIT);
      ring.crash(tagged);
      ring.restart(tagged);
      ring.await(ring::isWhole, LIMIT);

      assertThat(list(ring).members())
          .filteredOn(member -> member.tags().contains("gpu"))
          .extracting(RingMember::id, RingMember::name)
          .containsExactly(tuple(ring.node(tagged).id(), "shop"));
    }
  }

  @Test
  void retainedMembersAreListedAsStoppedOrUnreachable() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(5).set("replicas", 5).set("name", "shop").start()) {
      ring.run(Duration.ofSeconds(20));
      List<String> ids = live(ring).stream().map(node -> ring.node(node).id()).toList();
      assertThat(list(ring).reports()).hasSize(5);

      ring.get(ring.stop(1), LIMIT);
      ring.crash(2);
      ring.await(ring::isWhole, LIMIT);

      assertThat(list(ring).reports()).hasSize(3);
      assertThat(list(ring).members())
          .filteredOn(member -> member.state() != State.UP)
          .extracting(RingMember::id, RingMember::name, RingMember::state)
          .containsExactlyInAnyOrder(
              tuple(ids.get(1), "shop", State.STOPPED),
              tuple(ids.get(2), "shop", State.UNREACHABLE));
    }
  }

  @Test
  void aListenerLearnsHowEachNeighbourDeparts() {
    SimulatedRing.builder()
        .nodes(6)
        .forSeeds(
            1,
            2,
            ring -> {
              View view = new View(ring.node(0));
              ring.await(() -> view.ids().equals(ids(ring, live(ring))), NEIGHBOUR_DELAY);
              List<String> ids = live(ring).stream().map(node -> ring.node(node).id()).toList();

              ring.get(ring.leave(1), LIMIT);
              ring.get(ring.stop(2), LIMIT);
              ring.restart(2);
              ring.get(ring.joined(2), LIMIT);
              ring.await(() -> view.ids().contains(ids.get(2)), NEIGHBOUR_DELAY);
              ring.vanish(3);
              ring.await(() -> !view.ids().contains(ids.get(3)), LIMIT);

              assertThat(view.history(ids.get(0))).containsExactly("JOINED UP");
              assertThat(view.history(ids.get(1)))
                  .startsWith("JOINED UP")
                  .endsWith("DEPARTED LEFT");
              assertThat(view.history(ids.get(2)))
                  .containsExactly("JOINED UP", "DEPARTED STOPPED", "JOINED UP");
              assertThat(view.history(ids.get(3)))
                  .containsExactly("JOINED UP", "DEPARTED UNREACHABLE");
            });
  }

  @Test
  void aLeaveThatIsCancelledIsReportedAsTwoUpdates() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(5).start()) {
      View view = new View(ring.node(0));
      ring.run(Duration.ofSeconds(10));
      String id = ring.node(1).id();
      live(ring).forEach(node -> ring.slowDisk(node, Duration.ofSeconds(5)));

      CompletionStage<Void> leaving = ring.leave(1);
      ring.await(() -> view.history(id).size() == 2, Duration.ofSeconds(5 + 2));
      ring.get(ring.node(1).cancelLeave(), LIMIT);
      ring.await(() -> view.history(id).size() == 3, Duration.ofSeconds(5 + 2));

      assertThat(view.history(id)).containsExactly("JOINED UP", "UPDATED LEAVING", "UPDATED UP");
      assertThat(leaving).isCompletedExceptionally();
    }
  }

  @Test
  void listenersFollowDistantNodesWithinTheStatedDelay() {
    SimulatedRing.builder()
        .nodes(TestSize.of(26, 40))
        .forSeeds(1, 1, SimulatedMembersTest::followChurn);
  }

  @Test
  void listenersFollowDistantNodesOfALargeRing() {
    SimulatedRing.builder()
        .nodes(TestSize.of(40, 100))
        .forSeeds(2, 2, SimulatedMembersTest::followChurn);
  }

  private static void followChurn(SimulatedRing<Kringle> ring) {
    List<View> views = List.of(new View(ring.node(0)), new View(ring.node(1)));
    Duration delay = Duration.ofMillis(ring.size() * 125L).plusSeconds(10);
    Consumer<Runnable> after =
        change -> {
          change.run();
          ring.await(ring::isWhole, LIMIT);
          Set<String> expected = ids(ring, live(ring));
          ring.await(() -> views.stream().allMatch(view -> view.ids().equals(expected)), delay);
        };
    after.accept(() -> {});
    after.accept(
        () -> List.of(ring.add(), ring.add()).forEach(node -> ring.get(ring.joined(node), LIMIT)));
    after.accept(() -> List.of(5, 6, 7).forEach(ring::crash));
    after.accept(() -> List.of(8, 9, 10).forEach(ring::vanish));
    assertThat(views.get(0).changes).filteredOn(each -> each.kind() == Kind.DEPARTED).hasSize(6);

    List<Integer> even = live(ring).stream().filter(node -> node % 2 == 0).toList();
    List<Integer> odd = live(ring).stream().filter(node -> node % 2 == 1).toList();
    ring.partition(even, odd);
    List<Set<String>> sides = List.of(ids(ring, even), ids(ring, odd));
    ring.await(() -> views.stream().map(View::ids).toList().equals(sides), LIMIT);
    after.accept(ring::heal);
  }

  @Test
  void aSecondListenerStartsWithTheCurrentMembersAndAClosedOneIsSilent() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      View first = new View(ring.node(0));
      ring.run(NEIGHBOUR_DELAY);
      View second = new View(ring.node(0));
      first.registration.close();
      ring.get(ring.joined(ring.add()), LIMIT);
      ring.run(NEIGHBOUR_DELAY);

      assertThat(first.ids()).hasSize(3);
      assertThat(second.ids()).isEqualTo(ids(ring, live(ring)));
    }
  }

  @Test
  void aListenerCostsTwoRequestsPerSecondUntilItIsClosed() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(24).start()) {
      ring.run(Duration.ofSeconds(30));
      double idle = requestsInAMinute(ring);
      View view = new View(ring.node(0));
      ring.run(Duration.ofSeconds(5));
      double listening = requestsInAMinute(ring);
      view.registration.close();
      ring.run(Duration.ofSeconds(1));

      assertThat(listening - idle).isBetween(60.0, 120.0);
      assertThat(requestsInAMinute(ring)).isEqualTo(idle);
    }
  }

  private static double requestsInAMinute(SimulatedRing<Kringle> ring) {
    double before = delivered(ring);
    ring.run(Duration.ofMinutes(1));
    return delivered(ring) - before;
  }

  private static double delivered(SimulatedRing<Kringle> ring) {
    return live(ring).stream()
        .flatMap(node -> ring.get(ring.node(node).metrics(), LIMIT).lines())
        .filter(line -> line.startsWith("kringle_routing_delivered_total "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
        .sum();
  }
}
