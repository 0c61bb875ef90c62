package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CallsByIdTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static List<Integer> serve(SimulatedRing<Kringle> ring) {
    List<Integer> handlers = new ArrayList<>();
    for (int i = 0; i < ring.size(); i++) {
      int number = i;
      Kringle node = ring.node(i);
      node.services()
          .service("who")
          .handle(request -> {
            handlers.add(number);
            node.clock().sleep(Duration.ofSeconds(2));
            return request;
          });
    }
    return handlers;
  }

  private static CompletionStage<byte[]> ask(SimulatedRing<Kringle> ring, String member) {
    return ring.node(0).services().askMember(member, "who", new byte[0], LIMIT);
  }

  private static void assertFails(SimulatedRing<Kringle> ring, CompletionStage<?> call, Kind kind) {
    assertThatThrownBy(() -> ring.get(call, LIMIT))
        .isInstanceOfSatisfying(
            KringleException.class, failure -> assertThat(failure.kind()).isEqualTo(kind));
  }

  @Test
  void noNeighbourAnswersForAMemberThatIsStoppingOrHasStopped() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      List<Integer> handlers = serve(ring);
      String member = ring.node(1).id();
      CompletionStage<byte[]> early = ask(ring, member);
      ring.run(Duration.ofMillis(200));
      CompletionStage<Void> stopped = ring.stop(1);
      ring.run(Duration.ofMillis(200));

      assertFails(ring, ask(ring, member), Kind.UNAVAILABLE);
      ring.get(early, LIMIT);
      ring.get(stopped, LIMIT);
      ring.run(Duration.ofSeconds(1));
      assertFails(ring, ask(ring, member), Kind.UNAVAILABLE);
      assertThat(handlers).containsExactly(1);
    }
  }

  @Test
  void aRequestToAMemberThatCrashesHasAnUnknownOutcome() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      List<Integer> handlers = serve(ring);
      CompletionStage<byte[]> call = ask(ring, ring.node(1).id());
      ring.run(Duration.ofMillis(200));
      ring.crash(1);

      assertFails(ring, call, Kind.OUTCOME_UNKNOWN);
      assertThat(handlers).containsExactly(1);
    }
  }

  @Test
  void aRequestToTheIdOfAKeyReachesTheNodeThatOwnsIt() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(5).start()) {
      for (int i = 0; i < ring.size(); i++) {
        byte[] number = {(byte) i};
        ring.node(i).services().service("who").handle(request -> number);
      }
      for (int i = 0; i < 20; i++) {
        String key = "key " + i;
        String id = ring.node(0).ring().idOf(key);
        byte[] who = ring.get(ring.node(0).services().askId(id, "who", new byte[0], LIMIT), LIMIT);
        assertThat(IntStream.range(0, ring.size()))
            .filteredOn(node -> ring.node(node).ring().owns(key))
            .containsExactly((int) who[0]);
      }
    }
  }
}
