package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import io.kringle.routing.TestRing.Answers;
import io.kringle.routing.TestRing.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request is with one handler as long as that one's node lives, however long it takes. */
class InProgressTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final AskOptions PATIENT = AskOptions.within(Duration.ofMinutes(5));

  private final TestRing ring = TestRing.of(4);
  private final Node asker = ring.nodes.get(0);
  private final Node newcomer = ring.nodes.get(2);
  private final Id key = newcomer.peer.id();
  private final List<Node> handledAt = new ArrayList<>();
  private final List<Responder> waiting = new ArrayList<>();
  private final Node owner;

  InProgressTest() {
    ring.nodes.forEach(this::handleSlowly);
    ring.nodes.forEach(node -> node.ring.leave(newcomer.peer));
    owner =
        ring.nodes.stream()
            .filter(node -> node != newcomer && node.ring.owns(key))
            .findFirst()
            .orElseThrow();
  }

  private void handleSlowly(Node node) {
    node.router.onDeliver(
        Word.class,
        (delivery, word, responder) -> {
          handledAt.add(node);
          waiting.add(responder);
        });
  }

  private void newcomerArrives() {
    ring.nodes.stream()
        .filter(node -> node != newcomer)
        .forEach(node -> node.ring.arrive(newcomer.peer));
  }

  @Test
  void aRepeatedRequestJoinsTheOneThatIsInFlight() {
    Answers answers = asker.ask(key, "slow", PATIENT);
    ring.run(Duration.ofMinutes(3));
    assertThat(handledAt).containsExactly(owner);
    waiting.get(0).reply(new Word("done"));
    ring.run(SECOND);
    assertThat(answers.isOnly("done")).isTrue();
  }

  @Test
  void newOwnerDoesNotHandleRequestStillRunningAtOldOwner() {
    Answers answers = asker.ask(key, "slow", PATIENT);
    ring.run(Duration.ofMillis(500));
    newcomerArrives();
    assertThat(owner.ring.owns(key)).isFalse();
    ring.run(Duration.ofMinutes(3));
    assertThat(handledAt).containsExactly(owner);
    waiting.get(0).reply(new Word("done"));
    ring.run(SECOND);
    assertThat(answers.isOnly("done")).isTrue();
  }

  @Test
  void localRequestKeepsRunningAfterKeyChangesOwner() {
    Answers answers = owner.ask(key, "slow", PATIENT);
    ring.run(Duration.ofMillis(500));
    newcomerArrives();
    ring.run(Duration.ofMinutes(3));
    assertThat(handledAt).containsExactly(owner);
    waiting.get(0).reply(new Word("done"));
    ring.run(SECOND);
    assertThat(answers.isOnly("done")).isTrue();
  }

  @Test
  void waitsForTemporarilyUnreachableNodeHandlingRequest() {
    Answers answers = asker.ask(key, "slow", PATIENT);
    ring.run(Duration.ofMillis(500));
    newcomerArrives();
    ring.run(SECOND);
    ring.simulation.network().cut(asker.peer.id(), owner.peer.id());
    ring.run(Duration.ofSeconds(30));
    ring.simulation.network().heal();
    ring.run(SECOND);
    assertThat(handledAt).containsExactly(owner);
    waiting.get(0).reply(new Word("done"));
    ring.run(Duration.ofSeconds(2));
    assertThat(answers.isOnly("done")).isTrue();
  }

  @Test
  void newOwnerHandlesRequestAfterHandlingNodeDies() {
    Answers answers = asker.ask(key, "slow", PATIENT);
    ring.run(Duration.ofMillis(500));
    newcomerArrives();
    ring.run(SECOND);
    ring.kill(owner);
    ring.run(Duration.ofSeconds(10));
    assertThat(handledAt).containsExactly(owner, newcomer);
    waiting.get(1).reply(new Word("done"));
    ring.run(SECOND);
    assertThat(answers.isOnly("done")).isTrue();
  }
}
