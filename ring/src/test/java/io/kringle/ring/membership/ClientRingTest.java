package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Ids;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RingMessage.LeavesReply;
import io.kringle.ring.membership.RingMessage.LeavesRequest;
import io.kringle.ring.membership.RingMessage.Suspected;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client whose closest member is NEAR: how it enters a ring and follows the members. */
final class ClientRingTest extends OneNode {
  private static final Duration POLL = Duration.ofSeconds(2);
  private static final Duration PROBE = RingConfig.DEFAULT.probeTimeout();
  private static final long DIGEST = 7;

  private final Peer self = new Peer(NEAR.id().next(), Endpoint.ofClient(NEAR.id().next()), 1);
  private final ClientRing client =
      new ClientRing(world, RingConfig.DEFAULT, self, new RememberedPeers());
  private final List<Peer> arrived = new ArrayList<>();
  private final List<Peer> departed = new ArrayList<>();
  private final List<Peer> lost = new ArrayList<>();

  @BeforeEach
  void listen() {
    client.listen(
        new RingListener() {
          @Override
          public void arrived(Peer peer) {
            arrived.add(peer);
          }

          @Override
          public void departed(Peer peer, boolean inherited) {
            departed.add(peer);
          }

          @Override
          public void lost(Peer peer) {
            lost.add(peer);
          }
        });
  }

  @AfterEach
  void checkInvariants() {
    client.checkInvariants();
  }

  private void report(Peer from, Peer... members) {
    client.received(from, new LeavesReply(RING_ID, DIGEST, List.of(members)));
  }

  private void join() {
    client.join(List.of(FAR.endpoint()), outcomes::add);
  }

  private void joined() {
    join();
    report(NEAR, NEAR, FAR);
    forget(NEAR, FAR);
  }

  private void assertFailed(Failure.Kind kind) {
    assertThat(outcomes)
        .map(result -> result.<Object>fold(id -> id, Failure::kind))
        .containsExactly(kind);
    assertThat(client.isActive()).isFalse();
  }

  private void farDies() {
    client.unreachable(FAR, "connection reset");
    client.unreachable(FAR, "connection refused");
    forget(FAR);
  }

  /** Lets the client reach all members through NEAR. */
  private void tunnelThroughNear() {
    world.setLinks(
        new Links() {
          @Override
          public Optional<Endpoint> entryAddress(Id member) {
            return Optional.of(NEAR.endpoint());
          }

          @Override
          public Optional<Id> entryMember(Id member) {
            return Optional.of(NEAR.id());
          }
        });
  }

  @Test
  void aClientNeedsSeeds() {
    client.join(List.of(), outcomes::add);

    assertFailed(Failure.Kind.REFUSED);
  }

  @Test
  void aJoinWithoutAResponseTimesOutAndLeavesNoTimer() {
    join();

    world.pass(RingConfig.DEFAULT.joinTimeout());

    assertFailed(Failure.Kind.UNAVAILABLE);
    assertThat(world.timers()).isZero();
  }

  @Test
  void onlyTheRefusalOfASeedEndsTheJoin() {
    join();
    client.contactRefused(NEAR.endpoint(), "wrong secret");
    assertThat(outcomes).isEmpty();

    client.contactRefused(FAR.endpoint(), "wrong secret");

    assertFailed(Failure.Kind.REFUSED);
  }

  @Test
  void aDuplicateEndsTheJoin() {
    join();

    client.duplicateDetected("the id is in use");

    assertFailed(Failure.Kind.REFUSED);
  }

  @Test
  void aClientJoinsThroughTheClosestMember() {
    join();
    report(FAR, FAR, NEAR);
    assertThat(outcomes).isEmpty();
    assertThat(world.take(NEAR, LeavesRequest.class)).containsExactly(new LeavesRequest(0));

    report(NEAR, NEAR, FAR);

    assertThat(outcomes).containsExactly(Result.ok(RING_ID));
    assertThat(arrived).containsExactlyInAnyOrder(NEAR, FAR);
    assertThat(client.problem()).isEmpty();
    assertThat(client.home()).contains(NEAR);
    assertThat(client.ownsArc()).isFalse();
    assertThat(client.owns(self.id())).isFalse();
  }

  @Test
  void aClientThatKnowsItsRingStartsWithoutAMemberAndIgnoresOtherRings() {
    client.resume(Id.MAX, List.of(FAR.endpoint()), outcomes::add);
    report(NEAR, NEAR);

    world.pass(Duration.ofMillis(500));

    assertThat(outcomes).containsExactly(Result.ok(Id.MAX));
    assertThat(client.home()).isEmpty();
    assertThat(client.problem()).isPresent();
  }

  @Test
  void theContactIsPolledWithItsDigestAndMayReplyWithoutMembers() {
    joined();

    world.pass(POLL);
    report(NEAR);

    assertThat(world.take(NEAR, LeavesRequest.class)).containsExactly(new LeavesRequest(DIGEST));
    assertThat(world.take(FAR, Message.class)).isEmpty();
    assertThat(client.leafSet().peers()).containsExactlyInAnyOrder(NEAR, FAR);
    assertThat(client.probing()).isZero();
  }

  private int pollsDuring(Duration time) {
    int polls = 0;
    for (long i = 0; i < time.dividedBy(POLL); i++) {
      world.pass(POLL);
      polls += world.take(NEAR, LeavesRequest.class).size();
      report(NEAR);
    }
    return polls;
  }

  @Test
  void pollsAreRareWhileNothingChanges() {
    joined();
    pollsDuring(Duration.ofMinutes(1));
    assertThat(pollsDuring(Duration.ofMinutes(1))).isEqualTo(2);
    farDies();
    assertThat(pollsDuring(POLL.multipliedBy(5))).isEqualTo(5);
  }

  @Test
  void aMoreDistantMemberDoesNotReplaceTheContact() {
    joined();

    report(FAR, FAR);

    assertThat(client.leafSet().peers()).containsExactlyInAnyOrder(NEAR, FAR);
  }

  @Test
  void aLeafThatTheContactOmitsDepartsAndIsProbed() {
    joined();

    client.received(NEAR, new LeavesReply(RING_ID, DIGEST + 1, List.of(NEAR)));

    assertThat(departed).containsExactly(FAR);
    assertThat(lost).isEmpty();
    assertThat(world.take(FAR, LeavesRequest.class)).hasSize(1);
  }

  @Test
  void aSilentContactIsReportedOnceAndThenReplaced() {
    joined();
    client.suspect(NEAR);
    world.pass(PROBE.multipliedBy(RingConfig.PROBE_TRIES - 1));
    assertThat(lost).isEmpty();

    world.pass(PROBE);

    assertThat(lost).containsExactly(NEAR);
    assertThat(world.take(FAR, Suspected.class)).containsExactly(new Suspected(NEAR));
    assertThat(world.take(FAR, LeavesRequest.class)).hasSize(1);
    assertThat(client.leafSet().peers()).containsExactly(FAR);
  }

  @Test
  void aMemberThatHasLeftItsRingIsLost() {
    joined();

    client.received(FAR, new RingMessage.JoinRefused(false, "not active"));

    assertThat(lost).containsExactly(FAR);
  }

  @Test
  void aSeedThatRefusesIsAskedAgainAtThePollAndNotAtEachRefusal() {
    RememberedPeers many = new RememberedPeers();
    IntStream.range(0, 100).forEach(i -> many.reached(Ids.peer(Ids.id(10_000 + i))));
    ClientRing returning = new ClientRing(world, RingConfig.DEFAULT, self, many);
    returning.resume(RING_ID, List.of(FAR.endpoint()), outcomes::add);
    assertThat(world.take(FAR, LeavesRequest.class)).isNotEmpty();

    for (int i = 0; i < 200; i++) {
      returning.received(FAR, new RingMessage.JoinRefused(false, "still joining"));
    }
    // One request may belong to the round through all contact points.
    assertThat(world.take(FAR, LeavesRequest.class)).hasSizeLessThanOrEqualTo(1);

    world.pass(POLL);
    assertThat(world.take(FAR, LeavesRequest.class)).isNotEmpty();
  }

  @Test
  void onlyItsOwnMessageRevivesADeadMember() {
    joined();
    farDies();
    report(NEAR, NEAR, FAR);
    assertThat(world.take(FAR, LeavesRequest.class)).isEmpty();

    world.pass(PROBE);
    report(NEAR, NEAR, FAR);
    assertThat(world.take(FAR, LeavesRequest.class)).hasSize(1);
    assertThat(client.leafSet().peers()).containsExactly(NEAR);
    assertThat(client.closestMember(FAR.id(), any -> true)).contains(NEAR);

    client.heard(FAR);
    assertThat(client.leafSet().peers()).containsExactlyInAnyOrder(NEAR, FAR);
  }

  @Test
  void aDeathIsForgottenAfterAWhile() {
    joined();
    farDies();
    client.received(NEAR, new LeavesReply(RING_ID, DIGEST + 1, List.of(NEAR)));
    List<Boolean> failed = new ArrayList<>();

    for (int i = 0; i < 11; i++) {
      world.pass(POLL);
      report(NEAR, NEAR);
      failed.add(client.isFailed(FAR.id()));
    }

    assertThat(failed).endsWith(true, false);
  }

  @Test
  void silenceBehindATunnelCountsOnlyIfTheMemberInTheMiddleResponds() {
    joined();
    tunnelThroughNear();
    client.suspect(FAR);

    for (int i = 0; i <= RingConfig.PROBE_TRIES; i++) {
      assertThat(lost).isEmpty();
      world.pass(PROBE);
      report(NEAR);
    }

    assertThat(lost).containsExactly(FAR);
  }

  @Test
  void aMemberBehindASilentTunnelIsNotTakenForDead() {
    joined();
    tunnelThroughNear();
    client.suspect(FAR);

    world.pass(PROBE.multipliedBy(4 * RingConfig.PROBE_TRIES));

    assertThat(lost).containsExactly(NEAR);
    assertThat(client.problem()).isPresent();
  }

  @Test
  void probesAreBoundedExceptForThatOfTheContact() {
    joined();

    IntStream.range(0, 100).forEach(i -> client.suspect(Ids.peer(Ids.id(10_000 + i))));
    client.suspect(NEAR);

    assertThat(client.probing()).isEqualTo(65);
  }

  @Test
  void aClientThatHasLeftIsSilent() {
    joined();
    client.suspect(FAR);
    forget(FAR);
    List<String> left = new ArrayList<>();

    client.leave(() -> left.add("left"));
    client.suspect(NEAR);
    world.pass(Duration.ofMinutes(1));

    assertThat(left).hasSize(1);
    assertThat(client.isActive()).isFalse();
    assertThat(world.take(NEAR, Message.class)).isEmpty();
    assertThat(world.take(FAR, Message.class)).isEmpty();
  }
}
