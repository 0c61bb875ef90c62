package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.AwaitingQuorum;
import io.kringle.ring.membership.RingMessage.Ballot;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import io.kringle.ring.membership.RingMessage.LeavesRequest;
import io.kringle.ring.membership.RingMessage.VoteRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node whose seed, or own address, is a name. */
class SeedNameTest extends OneNode {
  private static final Endpoint NAME = new Endpoint("kringle", 7400);
  private static final Duration ROUND = Duration.ofSeconds(6);
  private static final Duration TIMEOUT = RingConfig.DEFAULT.joinTimeout();

  @Test
  void aJoinTriesAllAddressesOfALateName() {
    world.publish(NAME);
    ring.join(List.of(NAME), outcomes::add);
    world.pass(ROUND);
    assertThat(world.reported("join-pending")).asString().contains("kringle:7400: no address");

    world.publish(NAME, NEAR.endpoint(), FAR.endpoint());
    world.pass(ROUND);

    assertThat(world.take(NEAR, JoinRequest.class)).isNotEmpty();
    assertThat(world.take(FAR, JoinRequest.class)).isNotEmpty();
  }

  @Test
  void aClientFollowsTheNameAndReportsItsAddresses() {
    Peer self = new Peer(SELF.id(), Endpoint.ofClient(SELF.id()), 1);
    world.publish(NAME, NEAR.endpoint());
    new ClientRing(world, RingConfig.DEFAULT, self, new RememberedPeers())
        .join(List.of(NAME), outcomes::add);
    world.pass(ROUND);
    world.publish(NAME, FAR.endpoint());
    world.pass(TIMEOUT);

    assertThat(world.take(FAR, LeavesRequest.class)).isNotEmpty();
    assertThat(outcomes)
        .singleElement()
        .asString()
        .contains("kringle:7400 at " + FAR.endpoint() + ": no response");
  }

  @Test
  void aNodeThatFindsOnlyItselfWaitsAndFoundsNoRing() {
    world.publish(NAME, SELF.endpoint());
    ring.join(List.of(NAME), outcomes::add);
    world.pass(TIMEOUT.minusSeconds(1));
    assertThat(outcomes).isEmpty();

    world.pass(ROUND);

    assertThat(outcomes).singleElement().asString().contains("UNAVAILABLE", "set kringle.expect");
  }

  @Test
  void aStrangerAtOneAddressOfTheNameDoesNotEndTheJoin() {
    world.publish(NAME, NEAR.endpoint(), FAR.endpoint());
    ring.join(List.of(NAME), outcomes::add);
    world.pass(ROUND);

    ring.contactRefused(NEAR.endpoint(), "no");
    assertThat(outcomes).isEmpty();
    ring.contactRefused(FAR.endpoint(), "no");
    assertThat(outcomes).singleElement().asString().contains("REFUSED");
  }

  @Test
  void aStaleOwnNameIsRetriedUntilTheTimeout() {
    world.publish(SELF.endpoint(), NEAR.endpoint());
    ring.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);
    ring.dialBackFailed(FAR.endpoint(), true, "a different node answers");
    world.pass(TIMEOUT.minusSeconds(1));
    assertThat(outcomes).isEmpty();

    world.pass(ROUND);

    assertThat(outcomes)
        .singleElement()
        .asString()
        .contains("cannot connect back", "a different node answers");
  }

  @Test
  void aFounderWaitsForItsOwnName() {
    world.publish(SELF.endpoint());
    ring.found(RING_ID, List.of(SELF.endpoint()), 1, outcomes::add);
    world.pass(ROUND);
    assertThat(outcomes).isEmpty();
    assertThat(world.reported("join-pending")).asString().contains("kringle.advertise");

    world.publish(SELF.endpoint(), NEAR.endpoint());
    world.pass(ROUND);

    assertThat(outcomes).containsExactly(Result.ok(RING_ID));
  }

  @Test
  void addressesOfAFamilyThatNoNodeUsesDoNotDelayTheRing() {
    world.publish(
        NAME, SELF.endpoint(), FAR.endpoint(), new Endpoint("::2", 1), new Endpoint("::3", 1));

    assertThat(asksFarForItsVote()).isTrue();
  }

  @Test
  void halfOfTheAddressesFoundNoRing() {
    world.publish(NAME, SELF.endpoint(), FAR.endpoint(), NEAR.endpoint(), new Endpoint("x", 1));

    assertThat(asksFarForItsVote()).isFalse();
  }

  private boolean asksFarForItsVote() {
    ring.found(RING_ID, List.of(NAME), 2, outcomes::add);
    for (int round = 0; round < 4; round++) {
      ring.received(
          FAR, new AwaitingQuorum(2, new Ballot(FAR.id(), 0), List.of(FAR.endpoint()), List.of()));
      world.pass(ROUND);
    }
    return !world.take(FAR, VoteRequest.class).isEmpty();
  }
}
