package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.routing.TestRing.Answers;
import io.kringle.routing.TestRing.Node;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests whose repetitions only fetch the response. */
class AtMostOnceTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final TestRing ring = TestRing.of(3);
  private final Node asker = ring.nodes.get(0);
  private final Node peer = ring.nodes.get(1);
  private final List<Responder> waiting = new ArrayList<>();
  private final Answers answers = new Answers(ring.simulation);

  @BeforeEach
  void deliverFirstAttempt() {
    peer.router.onDeliver(Word.class, (delivery, word, responder) -> waiting.add(responder));
    asker.router.ask(peer.peer, new Word("once"), AskOptions.DEFAULT.atMostOnce(), answers);
    ring.run(Duration.ofMillis(500));
    assertThat(waiting).hasSize(1);
  }

  @Test
  void slowHandlerIsAwaited() {
    ring.run(SECOND.multipliedBy(3));
    waiting.get(0).reply(new Word("late"));
    ring.run(SECOND);

    assertThat(answers.isOnly("late")).isTrue();
    assertThat(waiting).hasSize(1);
  }

  @Test
  void peerThatRestartedUnnoticedDoesNotHandleTheRequestAgain() {
    ring.simulation.vanish(peer.peer.id());
    Node restarted = ring.new Node(1).echo();
    ring.run(SECOND.multipliedBy(2));

    assertThat(restarted.words).isEmpty();
    assertThat(answers.only().hasFailed(Failure.Kind.UNAVAILABLE)).isTrue();
  }

  @Test
  void refusalOfARepetitionLeavesTheOutcomeOpen() {
    ring.run(SECOND);
    asker.router.received(
        peer.peer,
        new Refusal(ring.lastRequest, 0, Failure.Kind.PERMISSION_DENIED, "the token has expired"));

    assertThat(answers.only().hasFailed(Failure.Kind.UNAVAILABLE)).isTrue();
  }
}
