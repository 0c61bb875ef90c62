package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ArcChange;
import io.kringle.MemberChange;
import io.kringle.MemberChange.Kind;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the merged changes that a slow listener receives. */
class ListenerBacklogsTest {

  private static <C> List<C> drain(ChangeListeners.Backlog<?, C> backlog) {
    return Stream.generate(backlog::poll)
        .takeWhile(Optional::isPresent)
        .map(Optional::get)
        .toList();
  }

  @Test
  void coalescedArcChangesReportEveryLostAndRegainedId() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 100; round++) {
      Id self = Id.random(random);
      ArcBacklog backlog = new ArcBacklog();
      Optional<Arc> reported = Optional.empty();
      for (int batch = 0; batch < 10; batch++) {
        List<Optional<Arc>> arcs = new ArrayList<>(List.of(reported));
        for (int i = random.nextInt(1, 4); i > 0; i--) {
          arcs.add(randomArc(self, random));
        }
        arcs.stream().skip(1).forEach(backlog::add);
        List<ArcChange> changes = drain(backlog);
        arcs.stream()
            .flatMap(Optional::stream)
            .flatMap(arc -> Stream.of(arc.from(), arc.to()))
            .forEach(id -> assertMerged(id, arcs, changes));
        reported = arcs.getLast();
      }
    }
  }

  private static void assertMerged(Id id, List<Optional<Arc>> arcs, List<ArcChange> changes) {
    List<Boolean> owned =
        arcs.stream().map(arc -> arc.filter(each -> each.contains(id)).isPresent()).toList();
    List<String> expected = new ArrayList<>();
    if (owned.contains(false) && owned.get(0)) {
      expected.add("lost");
    }
    if (owned.contains(false) && owned.getLast()) {
      expected.add("gained");
    }
    String hex = id.toString();
    assertThat(changes)
        .filteredOn(change -> change.loses(hex) || change.gains(hex))
        .extracting(change -> change.loses(hex) ? "lost" : "gained")
        .as("%s in %s", id, arcs)
        .isEqualTo(expected);
  }

  private static Optional<Arc> randomArc(Id self, SplittableRandom random) {
    Id a = Id.random(random);
    Id b = Id.random(random);
    boolean isNextA = a.minus(self).compareTo(b.minus(self)) < 0;
    return switch (random.nextInt(8)) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(Arc.CIRCLE);
      case 2 -> Optional.of(Arc.owned(self.next(), self, self.next()));
      case 3 -> Optional.of(Arc.owned(a, self, a));
      default -> Optional.of(Arc.owned(isNextA ? b : a, self, isNextA ? a : b));
    };
  }

  private static RingMember member(String id, State state) {
    return new RingMember(id, "host:1", id, List.of(), "1", state);
  }

  @Test
  void onlyTheLatestStateOfEachMemberIsReported() {
    MemberBacklog backlog = new MemberBacklog();
    backlog.add(member("a", State.UP));
    backlog.add(member("b", State.UP));
    assertThat(drain(backlog)).extracting(MemberChange::kind).containsOnly(Kind.JOINED).hasSize(2);

    backlog.add(member("a", State.LEAVING));
    backlog.add(member("brief", State.UP));
    backlog.add(member("b", State.LEAVING));
    backlog.add(member("a", State.LEFT));
    backlog.add(member("brief", State.UNREACHABLE));

    assertThat(drain(backlog))
        .containsExactly(
            new MemberChange(Kind.DEPARTED, member("a", State.LEFT)),
            new MemberChange(Kind.UPDATED, member("b", State.LEAVING)));
  }
}
