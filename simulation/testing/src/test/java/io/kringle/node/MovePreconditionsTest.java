package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node moves only in a healthy ring whose members all understand moves. */
final class MovePreconditionsTest {

  @Test
  @Tag("integration")
  void aMemberThatIsStoppedNewOrOfAnotherVersionPreventsAMove() {
    try (var ring = SimulatedRing.builder().nodes(3).seed(1).start()) {
      ring.run(Duration.ofSeconds(30));
      MemberList healthy = ring.node(0).members().list().await();
      assertThat(MoveOperation.problem(healthy, 3)).isEmpty();

      List<RingMember> mixed = new ArrayList<>(healthy.members());
      mixed.set(1, new RingMember("1", "a:1", "a", List.of(), "99.0.0", RingMember.State.UP));
      assertThat(MoveOperation.problem(new MemberList(mixed, healthy.reports(), false), 3))
          .contains("a runs version 99.0.0");

      ring.joined(ring.add()).await();
      assertThat(problem(ring)).isPresent();
      ring.run(Duration.ofSeconds(30));
      assertThat(problem(ring)).isEmpty();

      ring.stop(1).await();
      assertThat(problem(ring)).get().asString().endsWith("is STOPPED");
    }
  }

  private static Optional<String> problem(SimulatedRing<?> ring) {
    return MoveOperation.problem(ring.node(0).members().list().await(), 3);
  }
}
