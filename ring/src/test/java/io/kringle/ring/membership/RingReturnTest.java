package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Ids;
import io.kringle.ring.Message;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RingMessage.JoinReply;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import io.kringle.ring.membership.RingMessage.Probe;
import io.kringle.ring.membership.RingMessage.ProbeReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that had a ring before: how it finds the others again, or serves alone. */
class RingReturnTest extends OneNode {
  @Test
  void rejoinFailsIfOnlySeedBelongsToAnotherRing() {
    ring.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);

    ring.contactRefused(FAR.endpoint(), "ring id mismatch");

    assertThat(outcomes)
        .containsExactly(
            Result.failed(
                Failure.Kind.REFUSED,
                "cannot join through the seed " + FAR.endpoint() + ": ring id mismatch"));
    assertThat(world.timers()).isZero();
  }

  @Test
  void rejoinContinuesIfOneOfTwoSeedsRefuses() {
    ring.resume(RING_ID, List.of(FAR.endpoint(), NEAR.endpoint()), outcomes::add);

    ring.contactRefused(FAR.endpoint(), "ring id mismatch");

    assertThat(outcomes).isEmpty();
    world.pass(Duration.ofSeconds(3));
    assertThat(outcomes).containsExactly(Result.ok(RING_ID));
    assertThat(ring.otherRings()).as("the seed has named no ring").isEmpty();
    assertThat(ring.refusingSeeds())
        .singleElement()
        .asString()
        .contains(FAR.endpoint().toString(), "ring id mismatch");
  }

  @Test
  void rejoinFailsIfAllSeedsBelongToAnotherRing() {
    ring.resume(RING_ID, List.of(FAR.endpoint(), NEAR.endpoint()), outcomes::add);
    ring.contactRefused(FAR.endpoint(), "ring id mismatch");
    ring.contactRefused(NEAR.endpoint(), "ring id mismatch");
    assertThat(outcomes).singleElement().matches(outcome -> !outcome.isOk());
  }

  @Test
  void rejoinContinuesDespiteForeignSeedIfPeersAreRemembered() {
    RememberedPeers memory = new RememberedPeers();
    memory.reached(NEAR);
    Ring returning = new Ring(world, RingConfig.DEFAULT, SELF, memory);
    returning.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);

    returning.otherRing(FAR.endpoint(), new OtherRing(Id.MAX, false), "ring id mismatch");

    assertThat(outcomes).isEmpty();
  }

  @Test
  void aSeedThatHasLeftIsProbedUntilANodeRespondsAtItsAddress() {
    ring.create(RING_ID, List.of(FAR.endpoint()));
    ring.received(FAR, new ProbeReply(true, List.of(SELF), ""));
    ring.received(FAR, new RingMessage.Leaving(List.of(), true));
    forget(FAR);
    world.pass(FoundingQuorum.WAIT_FOR_MEMBERS);
    assertThat(world.take(FAR, Probe.class)).hasSizeGreaterThan(1);

    ring.contactRefused(FAR.endpoint(), "no certificate");
    world.pass(FoundingQuorum.WAIT_FOR_MEMBERS);
    assertThat(world.take(FAR, Probe.class)).isEmpty();
  }

  @Test
  void rejoinContinuesWhenNonSeedAddressBelongsToAnotherRing() {
    ring.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);

    ring.contactRefused(NEAR.endpoint(), "ring id mismatch");

    assertThat(outcomes).isEmpty();
  }

  @Test
  void rejoiningNodeSendsJoinRequestToPeerThatProbesIt() {
    ring.resume(RING_ID, List.of(), outcomes::add);
    ring.received(NEAR, new Probe(true, List.of(), ""));
    assertThat(world.take(NEAR, Message.class)).singleElement().isInstanceOf(JoinRequest.class);
  }

  @Test
  void aNodeThatReturnsAndFindsNoPeerServesAloneAfterThreeSeconds() {
    ring.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);
    world.pass(Duration.ofMillis(2_999));
    assertThat(ring.isActive()).isFalse();
    world.pass(Duration.ofMillis(1));
    assertThat(ring.isActive()).isTrue();
    assertThat(outcomes).containsExactly(Result.ok(RING_ID));
    forget(FAR);
    world.pass(Duration.ofSeconds(6));
    assertThat(world.take(FAR, JoinRequest.class)).as("goes on looking").isNotEmpty();
  }

  @Test
  void ignoresJoinReplyFromAnotherRing() {
    ring.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);
    ring.received(FAR, new JoinReply(Id.ofKey("another ring"), List.of(NEAR), List.of()));
    assertThat(ring.probing()).isZero();
  }

  @Test
  void loneNodeReportsSeedThatBelongsToAnotherRing() {
    List<Endpoint> reported = new ArrayList<>();
    ring.listen(
        new RingListener() {
          @Override
          public void anotherRing(Endpoint seed, Optional<OtherRing> ring, String reason) {
            reported.add(seed);
          }
        });
    ring.create(RING_ID, List.of(FAR.endpoint()));
    world.pass(Duration.ofMinutes(1));
    assertThat(world.take(FAR, JoinRequest.class)).as("goes on looking").isNotEmpty();

    ring.contactRefused(NEAR.endpoint(), "ring id mismatch");
    assertThat(reported).isEmpty();
    ring.contactRefused(FAR.endpoint(), "ring id mismatch");
    assertThat(reported).containsExactly(FAR.endpoint());
  }

  @Test
  void ofTwoProvisionalRingsTheOneWithTheLowerIdPrevails() {
    Id low = Ids.id(1);
    Id high = Ids.id(2);
    assertThat(new OtherRing(low, true).prevailsOver(high)).isTrue();
    assertThat(new OtherRing(high, true).prevailsOver(low)).isFalse();
    assertThat(new OtherRing(high, false).prevailsOver(low)).isTrue();
  }

  @Test
  void aNodeThatIsAloneKeepsLookingForTheOthersAtShortIntervals() {
    assertThat(asksInTenMinutes()).as("every ten seconds at least").isGreaterThanOrEqualTo(60);
  }

  @Test
  void nodeWithIncompleteLeafSetKeepsSearchingAtShortIntervals() {
    assertThat(asksInTenMinutes(NEAR)).isGreaterThanOrEqualTo(60);
  }

  /** How often a node with these leaves, which are well, asks for the way at a remembered peer. */
  private int asksInTenMinutes(Peer... leaves) {
    RememberedPeers memory = new RememberedPeers();
    memory.reached(FAR);
    Ring few = new Ring(world, RingConfig.DEFAULT, SELF, memory);
    few.create(RING_ID);
    int asked = 0;
    for (int second = 0; second < 600; second++) {
      for (Peer leaf : leaves) {
        few.received(leaf, new ProbeReply(true, List.of(SELF), ""));
      }
      world.pass(Duration.ofSeconds(1));
      if (!world.take(FAR, JoinRequest.class).isEmpty()) {
        asked++;
        few.contactFailed(FAR.endpoint(), "no answer");
      }
    }
    return asked;
  }

  @Test
  @Tag("integration")
  void forgetsPeerUnreachableForTwoWeeksWhileOthersRespond() {
    RememberedPeers memory = new RememberedPeers();
    Ring aging = new Ring(world, RingConfig.DEFAULT, SELF, memory);
    aging.create(RING_ID);
    memory.reached(FAR);
    for (int hour = 0; hour < RememberedPeers.FORGOTTEN_AFTER; hour++) {
      world.pass(Duration.ofHours(1));
      memory.reached(NEAR);
    }
    assertThat(memory.find(FAR.id())).contains(FAR);
    for (int hour = 0; hour < 2; hour++) {
      memory.reached(NEAR);
      world.pass(Duration.ofHours(1));
    }
    assertThat(memory.find(FAR.id())).isEmpty();
    assertThat(memory.find(NEAR.id())).contains(NEAR);
  }
}
