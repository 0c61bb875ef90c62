package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Ids;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.JoinRefused;
import io.kringle.ring.membership.RingMessage.JoinReply;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import io.kringle.ring.membership.RingMessage.Probe;
import io.kringle.ring.membership.RingMessage.ProbeReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a node joins a ring, and how a member handles join requests. */
class RingJoinTest extends OneNode {
  @Test
  void forwardsJoinRequestTowardsJoinerIdAndRecordsPath() {
    activeWith(NEAR, FAR);
    Peer joiner = Ids.peer(Ids.id(5001));
    ring.received(joiner, request(joiner));
    assertThat(world.take(FAR, JoinRequest.class))
        .containsExactly(new JoinRequest(joiner, 9, List.of(SELF)));
  }

  @Test
  void ownerOfJoinerIdRepliesWithItsLeafSet() {
    activeWith(NEAR, FAR);
    Peer joiner = Ids.peer(Ids.id(1001));
    ring.received(FAR, new JoinRequest(joiner, 3, List.of(FAR)));
    JoinReply reply = world.take(joiner, JoinReply.class).get(0);
    assertThat(reply.ringId()).isEqualTo(RING_ID);
    assertThat(reply.leaves()).containsExactlyInAnyOrder(NEAR, FAR);
    assertThat(reply.path()).containsExactly(FAR);
  }

  @Test
  void forwardsJoinRequestThroughConfiguredNextHopFinder() {
    activeWith(NEAR, FAR);
    ring.nextHopFinder((target, usable) -> Optional.of(NEAR).filter(usable));
    Peer joiner = Ids.peer(Ids.id(5001));
    ring.received(joiner, request(joiner));
    assertThat(world.take(NEAR, JoinRequest.class)).hasSize(1);
  }

  @Test
  void refusesJoinRequestThatExceedsHopLimit() {
    activeWith(FAR);
    Peer joiner = Ids.peer(Ids.id(5001));
    ring.received(joiner, new JoinRequest(joiner, 0, List.of()));
    assertThat(world.take(joiner, JoinRefused.class))
        .singleElement()
        .matches(refused -> !refused.permanent());
  }

  @Test
  void permanentlyRefusesJoinerWithSameIdAsLocalNode() {
    activeWith(NEAR);
    Peer double1 = new Peer(SELF.id(), new Endpoint("elsewhere", 1), 9);
    ring.received(double1, request(double1));
    assertThat(ring.leafSet().peers()).containsExactly(NEAR);
    JoinRefused refused = world.take(double1, JoinRefused.class).get(0);
    assertThat(refused.permanent()).isTrue();
    assertThat(refused.reason()).contains(SELF.id().toString(), SELF.endpoint().toString());
  }

  @Test
  void aJoinerWithTheIdOfALiveLeafIsRefusedOnceTheLeafHasAnswered() {
    activeWith(NEAR, FAR);
    Peer claimant = new Peer(NEAR.id(), new Endpoint("elsewhere", 1), 9);
    ring.received(claimant, request(claimant));
    assertThat(world.take(claimant, Message.class)).isEmpty();
    assertThat(world.take(NEAR, Probe.class)).hasSize(1);
    ring.received(NEAR, new ProbeReply(true, List.of(), ""));
    JoinRefused refused = world.take(claimant, JoinRefused.class).get(0);
    assertThat(refused.permanent()).isTrue();
    assertThat(refused.reason()).contains(NEAR.id().toString(), NEAR.endpoint().toString());
  }

  @Test
  void admitsJoinerWithIdOfLeafOnceThatLeafIsFoundDead() {
    activeWith(NEAR);
    Peer claimant = new Peer(NEAR.id(), new Endpoint("elsewhere", 1), 9);
    ring.received(claimant, request(claimant));
    ring.unreachable(NEAR, "connection refused");
    ring.unreachable(NEAR, "connection refused");
    assertThat(world.take(claimant, JoinReply.class)).hasSize(1);
  }

  @Test
  void joinerProbesEveryReportedPeerBeforeBecomingActive() {
    ring.join(List.of(FAR.endpoint()), outcomes::add);
    assertThat(world.take(FAR, JoinRequest.class)).hasSize(1);
    ring.received(FAR, new JoinReply(RING_ID, List.of(NEAR), List.of()));
    assertThat(world.take(FAR, Probe.class)).containsExactly(new Probe(false, List.of(), ""));
    ring.received(FAR, new ProbeReply(true, List.of(NEAR), ""));
    assertThat(ring.isActive()).isFalse();
    ring.received(NEAR, new ProbeReply(true, List.of(FAR), ""));
    assertThat(ring.isActive()).isTrue();
    assertThat(outcomes).containsExactly(Result.ok(RING_ID));
    world.pass(Duration.ofMinutes(1));
    assertThat(outcomes).hasSize(1);
  }

  @Test
  void incomingProbeConfirmsJoinerOnlyIfItListsJoiner() {
    ring.join(List.of(FAR.endpoint()), outcomes::add);
    ring.received(FAR, new JoinReply(RING_ID, List.of(NEAR), List.of()));
    ring.received(NEAR, new ProbeReply(true, List.of(SELF, FAR), ""));
    ring.received(FAR, new Probe(true, List.of(NEAR), ""));
    assertThat(ring.isActive()).isFalse();
    ring.received(FAR, new Probe(true, List.of(NEAR, SELF), ""));
    assertThat(ring.isActive()).isTrue();
  }

  @Test
  void permanentRefusalFailsJoinOnceWithReason() {
    ring.join(List.of(FAR.endpoint()), outcomes::add);
    ring.received(NEAR, new JoinRefused(true, "the id is taken"));
    assertThat(outcomes).containsExactly(Result.failed(Failure.Kind.REFUSED, "the id is taken"));
    world.pass(Duration.ofMinutes(1));
    assertThat(outcomes).hasSize(1);
    assertThat(world.timers()).isZero();
  }

  @Test
  void triesNextSeedImmediatelyWhenConnectionIsRefused() {
    ring.join(List.of(FAR.endpoint(), NEAR.endpoint()), outcomes::add);
    boolean farFirst = !world.take(FAR, JoinRequest.class).isEmpty();
    Peer first = farFirst ? FAR : NEAR;
    Peer second = farFirst ? NEAR : FAR;
    assertThat(world.take(second, JoinRequest.class)).isEmpty();
    ring.contactFailed(first.endpoint(), "connection refused");
    assertThat(world.take(second, JoinRequest.class)).hasSize(1);
  }

  @Test
  void joiningNodeTemporarilyRefusesJoinRequests() {
    ring.join(List.of(FAR.endpoint()), outcomes::add);
    ring.received(NEAR, request(NEAR));
    assertThat(world.take(NEAR, JoinRefused.class))
        .singleElement()
        .matches(refused -> !refused.permanent());
  }

  @Test
  void createOrJoinThrowsIfAlreadyInRing() {
    ring.create(RING_ID);
    assertThatThrownBy(() -> ring.create(RING_ID)).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> ring.join(List.of(), outcomes::add))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void leavingWhileJoiningFailsTheJoining() {
    ring.join(List.of(FAR.endpoint()), outcomes::add);
    ring.leave(() -> {});
    world.pass(Duration.ofMinutes(1));
    assertThat(outcomes).singleElement().matches(outcome -> !outcome.isOk());
  }

  @Test
  void joinFailsImmediatelyIfOnlySeedIsSelf() {
    ring.join(List.of(SELF.endpoint()), outcomes::add);
    assertThat(outcomes).singleElement().asString().contains("itself", SELF.endpoint().toString());
  }

  @Test
  void joinFailsOnceAllSeedsResolveToSelf() {
    Endpoint alias = new Endpoint("alias", 1);
    ring.join(List.of(alias, FAR.endpoint()), outcomes::add);
    ring.contactIsSelf(alias);
    assertThat(outcomes).isEmpty();
    ring.contactIsSelf(FAR.endpoint());
    assertThat(outcomes).singleElement().asString().contains("itself", "alias:1");
  }

  @Test
  void theErrorNamesEachSeedWithItsReason() {
    Endpoint unknown = new Endpoint("nowhere.example", 1);
    Endpoint silent = new Endpoint("10.9.9.9", 1);
    ring.join(List.of(unknown, FAR.endpoint(), silent), outcomes::add);
    ring.contactFailed(unknown, "unknown host");
    ring.contactFailed(FAR.endpoint(), "connection refused");
    world.pass(RingConfig.DEFAULT.joinTimeout());
    assertThat(outcomes)
        .singleElement()
        .asString()
        .contains(
            "nowhere.example:1: unknown host",
            FAR.endpoint() + ": connection refused",
            "10.9.9.9:1: no response");
  }

  private static Peer inOneNetwork(int id) {
    return new Peer(Ids.id(id), new Endpoint("203.0.113." + id % 100, 7400), 1);
  }

  @Test
  void refusesJoinerBeyondSubnetLimitAndNamesSubnet() {
    Ring limited = new Ring(world, RingConfig.DEFAULT, SELF, new RememberedPeers(), 2);
    limited.create(RING_ID);
    for (int id : new int[] {1_050, 1_202}) {
      limited.received(inOneNetwork(id), new Probe(true, List.of(), ""));
    }
    Peer third = inOneNetwork(1_001);
    limited.received(third, request(third));
    assertThat(world.take(third, JoinRefused.class))
        .singleElement()
        .matches(refused -> !refused.permanent() && refused.reason().contains("203.0.113.0/24"));
    Peer back = inOneNetwork(1_050);
    limited.received(back, request(back));
    assertThat(world.take(back, JoinReply.class)).as("it has its place already").hasSize(1);
  }

  @Test
  void singleRefusalDoesNotAbortJoinInPublicRing() {
    Ring limited = new Ring(world, RingConfig.DEFAULT, SELF, new RememberedPeers(), 2);
    limited.join(List.of(NEAR.endpoint(), FAR.endpoint()), outcomes::add);
    limited.received(NEAR, new JoinRefused(true, "a lie"));
    limited.contactRefused(NEAR.endpoint(), "another lie");
    assertThat(outcomes).isEmpty();
    limited.contactRefused(FAR.endpoint(), "no");
    assertThat(outcomes).singleElement().matches(outcome -> !outcome.isOk());
  }

  @Test
  void peerBeyondSubnetLimitBecomesLeafOnlyAsDirectNeighbour() {
    Ring limited = new Ring(world, RingConfig.DEFAULT, SELF, new RememberedPeers(), 2);
    limited.create(RING_ID);
    for (int id : new int[] {1_101, 901, 1_202, 1_303}) {
      limited.received(inOneNetwork(id), new Probe(true, List.of(), ""));
    }
    assertThat(limited.leafSet().peers()).containsExactly(inOneNetwork(1_101), inOneNetwork(901));
    limited.received(inOneNetwork(1_001), new Probe(true, List.of(), ""));
    assertThat(limited.leafSet().successor()).isEqualTo(inOneNetwork(1_001));
    assertThat(limited.leafSet().peers()).hasSize(2);
  }
}
