package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.JoinRefused;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A joining node that the seeds cannot reach at its advertised address. */
class UnreachableJoinerTest extends OneNode {
  private static final String WHY = "cannot reach you at a:1: connection refused";

  private void assertGivenUp(Peer witness) {
    assertThat(outcomes)
        .singleElement()
        .asString()
        .contains(
            "REFUSED",
            "cannot connect back to this node",
            witness.endpoint().toString(),
            ": " + WHY);
    assertThat(world.timers()).isZero();
  }

  @Test
  void joinFailsWhenOnlySeedCannotDialBack() {
    ring.join(List.of(FAR.endpoint()), outcomes::add);
    ring.dialBackFailed(FAR.endpoint(), true, WHY);
    assertGivenUp(FAR);
  }

  @Test
  void triesOtherSeedsBeforeFailingOnDialBack() {
    ring.join(List.of(FAR.endpoint(), NEAR.endpoint()), outcomes::add);
    boolean farFirst = !world.take(FAR, JoinRequest.class).isEmpty();
    Peer first = farFirst ? FAR : NEAR;
    Peer second = farFirst ? NEAR : FAR;
    ring.dialBackFailed(first.endpoint(), true, WHY);
    assertThat(outcomes).isEmpty();
    assertThat(world.take(second, JoinRequest.class)).hasSize(1);
    ring.dialBackFailed(second.endpoint(), true, WHY);
    assertGivenUp(first);
    assertThat(outcomes).asString().contains(second.endpoint().toString()).containsOnlyOnce(WHY);
  }

  @Test
  void silentSeedDoesNotPreventFailureOnDialBack() {
    ring.join(List.of(FAR.endpoint(), NEAR.endpoint()), outcomes::add);
    boolean farFirst = !world.take(FAR, JoinRequest.class).isEmpty();
    Peer witness = farFirst ? FAR : NEAR;
    ring.dialBackFailed(witness.endpoint(), true, WHY);
    world.pass(Duration.ofSeconds(3));
    assertThat(outcomes).isEmpty();
    ring.dialBackFailed(witness.endpoint(), true, WHY);
    assertGivenUp(witness);
  }

  @Test
  void keepsJoiningIfOneSeedCanDialBack() {
    ring.join(List.of(FAR.endpoint(), NEAR.endpoint()), outcomes::add);
    ring.received(NEAR, new JoinRefused(false, "not yet"));
    ring.dialBackFailed(FAR.endpoint(), true, WHY);
    ring.dialBackFailed(FAR.endpoint(), true, WHY);
    assertThat(outcomes).isEmpty();
  }

  @Test
  void transientDialBackFailureEndsJoinOnlyIfItPersists() {
    ring.join(List.of(FAR.endpoint()), outcomes::add);
    ring.dialBackFailed(FAR.endpoint(), false, WHY);
    world.pass(Duration.ofSeconds(5));
    ring.dialBackFailed(FAR.endpoint(), false, WHY);
    assertThat(outcomes).isEmpty();
    world.pass(Duration.ofSeconds(2));
    ring.dialBackFailed(FAR.endpoint(), false, WHY);
    assertGivenUp(FAR);
  }

  @Test
  void returningNodeDoesNotServeAloneAfterDialBackFailure() {
    ring.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);
    ring.dialBackFailed(FAR.endpoint(), true, WHY);
    assertGivenUp(FAR);
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void foundingFailsWhenNoOtherFounderCanDialBack() {
    ring.found(RING_ID, List.of(SELF.endpoint(), FAR.endpoint()), 2, outcomes::add);
    ring.dialBackFailed(FAR.endpoint(), true, WHY);
    assertGivenUp(FAR);
  }
}
