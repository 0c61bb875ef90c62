package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Ids;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.AwaitingQuorum;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A ring that is started by several nodes which were given the same seeds. */
class RingFoundingTest extends OneNode {
  private static final Peer LOWER = Ids.peer(Ids.id(500));
  private static final Endpoint SILENT = new Endpoint("silent", 7400);

  private void found(int expected, Endpoint... seeds) {
    ring.found(RING_ID, List.of(seeds), expected, outcomes::add);
    world.pass(FoundingQuorum.WAIT_FOR_MEMBERS);
  }

  @Test
  void lowestIdFoundsRingOnceQuorumIsWaiting() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint(), SILENT);
    ring.received(NEAR, new AwaitingQuorum(3));
    assertThat(ring.isActive()).isFalse();
    ring.received(FAR, new AwaitingQuorum(3));
    assertThat(ring.isActive()).isTrue();
    assertThat(outcomes).containsExactly(Result.ok(RING_ID));
  }

  @Test
  void nodeWithHigherIdDoesNotFoundRing() {
    found(2, SELF.endpoint(), LOWER.endpoint(), FAR.endpoint());
    ring.received(LOWER, new AwaitingQuorum(2));
    ring.received(FAR, new AwaitingQuorum(2));
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void nonSeedNodeDoesNotFoundRing() {
    found(2, NEAR.endpoint(), FAR.endpoint());
    ring.received(NEAR, new AwaitingQuorum(2));
    ring.received(FAR, new AwaitingQuorum(2));
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void nonSeedPeerDoesNotCountTowardsQuorum() {
    found(2, SELF.endpoint(), SILENT);
    ring.received(FAR, new AwaitingQuorum(2));
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void expiredResponseDoesNotCountTowardsQuorum() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    ring.received(NEAR, new AwaitingQuorum(3));
    world.pass(FoundingQuorum.MAX_AGE.plusMillis(1));
    ring.received(FAR, new AwaitingQuorum(3));
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void foundsRingImmediatelyWithQuorumOfOne() {
    found(1, SELF.endpoint());
    assertThat(ring.isActive()).isTrue();
  }

  @Test
  void founderProbedByExistingMemberTriesToJoinInsteadOfFounding() {
    ring.found(RING_ID, List.of(SELF.endpoint()), 1, outcomes::add);
    world.pass(Duration.ofSeconds(1));
    ring.received(FAR, new RingMessage.Probe(true, List.of(), ""));
    assertThat(world.take(FAR, JoinRequest.class)).hasSize(1);

    world.pass(Duration.ofMinutes(1));
    assertThat(outcomes).singleElement().asString().contains("expects a member at this address");
  }

  @Test
  void waitingFounderAnswersJoinRequestWithAwaitingQuorum() {
    found(2, SELF.endpoint(), FAR.endpoint());
    ring.received(FAR, request(FAR));
    assertThat(world.take(FAR, AwaitingQuorum.class)).containsExactly(new AwaitingQuorum(2));
  }

  @Test
  void logsPendingJoinUntilQuorumIsReached() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    ring.received(NEAR, new AwaitingQuorum(3));
    world.pass(JoinAttempt.LOG_INTERVAL);
    assertThat(world.reported("join-pending"))
        .singleElement()
        .satisfies(
            event ->
                assertThat(event.fields())
                    .contains(new Event.Field("elapsed", "5s"))
                    .anyMatch(
                        field -> field.value().contains("no response from [" + FAR.endpoint())));

    ring.received(NEAR, new AwaitingQuorum(3));
    ring.received(FAR, new AwaitingQuorum(3));
    assertThat(ring.isActive()).isTrue();
    world.pass(JoinAttempt.LOG_INTERVAL.multipliedBy(3));
    assertThat(world.reported("join-pending")).hasSize(1);
  }

  @Test
  void logsNodesWhoseAddressesDifferFromSeedList() {
    found(3, SILENT, NEAR.endpoint(), new Endpoint("far-by-name", 7400));
    ring.received(FAR, new AwaitingQuorum(3));
    world.pass(JoinAttempt.LOG_INTERVAL);
    assertThat(world.reported("join-pending"))
        .singleElement()
        .asString()
        .contains("under these addresses: [" + FAR.endpoint() + ", " + SELF.endpoint() + "]");
  }

  @Test
  void eachSeedIsAskedInEachRound() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    world.pass(FoundingQuorum.MAX_AGE);
    assertThat(world.take(NEAR, JoinRequest.class)).isNotEmpty();
    assertThat(world.take(FAR, JoinRequest.class)).isNotEmpty();
    world.pass(FoundingQuorum.MAX_AGE);
    assertThat(world.take(NEAR, JoinRequest.class)).isNotEmpty();
    assertThat(world.take(FAR, JoinRequest.class)).isNotEmpty();
  }

  @Test
  void timeoutErrorNamesUnresponsiveSeeds() {
    found(3, SELF.endpoint(), NEAR.endpoint(), SILENT);
    world.pass(RingConfig.DEFAULT.joinTimeout().minus(Duration.ofSeconds(1)));
    ring.received(NEAR, new AwaitingQuorum(3));
    world.pass(Duration.ofSeconds(2));
    assertThat(outcomes).hasSize(1);
    assertThat(((Result.Failed<Id>) outcomes.get(0)).failure().message())
        .contains("2 of 3 expected nodes", "no response from [" + SILENT + "]");
  }
}
