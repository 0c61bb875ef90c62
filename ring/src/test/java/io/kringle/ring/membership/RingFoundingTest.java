package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Ids;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.AwaitingQuorum;
import io.kringle.ring.membership.RingMessage.Ballot;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import io.kringle.ring.membership.RingMessage.Vote;
import io.kringle.ring.membership.RingMessage.VoteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A ring that is started by several nodes which were given the same seeds. */
class RingFoundingTest extends OneNode {
  private static final Peer LOWER = Ids.peer(Ids.id(500));
  private static final Endpoint SILENT = new Endpoint("silent", 7400);

  private void found(int expected, Endpoint... seeds) {
    ring.found(RING_ID, List.of(seeds), expected, outcomes::add);
    world.pass(FoundingQuorum.WAIT_FOR_MEMBERS);
  }

  /** Plays a seed that waits, after which all seeds grant the votes that they are asked for. */
  private void waits(Peer seed, int expected) {
    ring.received(seed, report(seed, expected, new Ballot(seed.id(), 0)));
    for (Peer voter : List.of(LOWER, NEAR, FAR)) {
      world
          .take(voter, VoteRequest.class)
          .forEach(request -> ring.received(voter, new Vote(request.ballot())));
    }
  }

  private static AwaitingQuorum report(Peer seed, int expected, Ballot ballot) {
    return new AwaitingQuorum(expected, ballot, List.of(seed.endpoint()), List.of());
  }

  @Test
  void aCandidateFoundsNoRingWithoutTheVoteOfEachWaitingSeed() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    ring.received(NEAR, report(NEAR, 3, new Ballot(NEAR.id(), 0)));
    ring.received(FAR, report(FAR, 3, new Ballot(FAR.id(), 0)));
    ring.received(NEAR, new Vote(new Ballot(RING_ID, 0)));
    world.pass(Duration.ofSeconds(4));
    ring.received(FAR, new Vote(new Ballot(RING_ID, 0)));

    assertThat(ring.isActive()).as("the first ballot has failed").isFalse();
    ring.received(FAR, new Vote(new Ballot(RING_ID, 1)));
    ring.received(NEAR, new Vote(new Ballot(RING_ID, 1)));
    assertThat(ring.isActive()).isTrue();
  }

  @Test
  void aVoteBindsUntilItsCandidateReportsThatTheBallotHasFailed() {
    Peer lowest = Ids.peer(Ids.id(1));
    Ballot first = new Ballot(LOWER.id(), 0);
    Ballot second = new Ballot(lowest.id(), 0);
    found(2, SELF.endpoint(), LOWER.endpoint(), lowest.endpoint());
    ring.received(LOWER, report(LOWER, 2, first));
    ring.received(LOWER, new VoteRequest(first));
    assertThat(world.take(LOWER, Vote.class)).containsExactly(new Vote(first));

    world.pass(WaitingNodes.MAX_AGE.multipliedBy(2));
    ring.received(lowest, report(lowest, 2, second));
    ring.received(lowest, new VoteRequest(second));
    assertThat(world.take(lowest, Vote.class)).isEmpty();

    ring.received(LOWER, report(LOWER, 2, new Ballot(LOWER.id(), 1)));
    ring.received(lowest, new VoteRequest(second));
    assertThat(world.take(lowest, Vote.class)).containsExactly(new Vote(second));
  }

  @Test
  void lowestIdFoundsRingOnceQuorumIsWaiting() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint(), SILENT);
    waits(NEAR, 3);
    assertThat(ring.isActive()).isFalse();
    waits(FAR, 3);
    assertThat(ring.isActive()).isTrue();
    assertThat(outcomes).containsExactly(Result.ok(RING_ID));
  }

  @Test
  void nodeWithHigherIdDoesNotFoundRing() {
    found(2, SELF.endpoint(), LOWER.endpoint(), FAR.endpoint());
    waits(LOWER, 2);
    waits(FAR, 2);
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void nonSeedNodeDoesNotFoundRing() {
    found(2, NEAR.endpoint(), FAR.endpoint());
    waits(NEAR, 2);
    waits(FAR, 2);
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void nonSeedPeerDoesNotCountTowardsQuorum() {
    found(2, SELF.endpoint(), SILENT);
    ring.received(FAR, new AwaitingQuorum(2, new Ballot(FAR.id(), 0), List.of(), List.of()));
    assertThat(ring.isActive()).isFalse();
  }

  @Test
  void expiredResponseDoesNotCountTowardsQuorum() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    waits(NEAR, 3);
    world.pass(WaitingNodes.MAX_AGE.plusMillis(1));
    waits(FAR, 3);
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
    assertThat(world.take(FAR, AwaitingQuorum.class))
        .containsExactly(
            new AwaitingQuorum(
                2,
                new Ballot(RING_ID, 0),
                List.of(SELF.endpoint()),
                List.of(SELF.endpoint(), FAR.endpoint())));
  }

  @Test
  void logsPendingJoinUntilQuorumIsReached() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    waits(NEAR, 3);
    world.pass(JoinAttempt.LOG_INTERVAL);
    assertThat(world.reported("join-pending"))
        .singleElement()
        .satisfies(event ->
            assertThat(event.fields())
                .contains(new Event.Field("elapsed", "5s"))
                .anyMatch(field -> field.value().contains("no response from [" + FAR.endpoint())));

    waits(NEAR, 3);
    waits(FAR, 3);
    assertThat(ring.isActive()).isTrue();
    world.pass(JoinAttempt.LOG_INTERVAL.multipliedBy(3));
    assertThat(world.reported("join-pending")).hasSize(1);
  }

  @Test
  void logsThatTheNodeIsNotAmongItsSeeds() {
    found(3, SILENT, NEAR.endpoint(), new Endpoint("far-by-name", 7400));
    waits(FAR, 3);
    world.pass(JoinAttempt.LOG_INTERVAL);
    assertThat(world.reported("join-pending"))
        .singleElement()
        .asString()
        .contains(SELF.endpoint() + ", is not among the seeds");
  }

  @Test
  void eachSeedIsAskedInEachRound() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    world.pass(WaitingNodes.MAX_AGE);
    assertThat(world.take(NEAR, JoinRequest.class)).isNotEmpty();
    assertThat(world.take(FAR, JoinRequest.class)).isNotEmpty();
    world.pass(WaitingNodes.MAX_AGE);
    assertThat(world.take(NEAR, JoinRequest.class)).isNotEmpty();
    assertThat(world.take(FAR, JoinRequest.class)).isNotEmpty();
  }

  @Test
  void timeoutErrorNamesUnresponsiveSeeds() {
    found(3, SELF.endpoint(), NEAR.endpoint(), SILENT);
    world.pass(RingConfig.DEFAULT.joinTimeout().minus(Duration.ofSeconds(1)));
    waits(NEAR, 3);
    world.pass(Duration.ofSeconds(2));
    assertThat(outcomes).hasSize(1);
    assertThat(((Result.Failed<Id>) outcomes.get(0)).failure().message())
        .contains("2 of 3 expected nodes", "no response from [" + SILENT + "]");
  }

  @Test
  void aSeedThatStartsLateIsAskedAtItsFirstCallOnly() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    world.take(NEAR, RingMessage.JoinRequest.class);
    ring.received(NEAR, RingMessage.JoinRequest.of(NEAR, Optional.empty()));
    ring.received(NEAR, RingMessage.JoinRequest.of(NEAR, Optional.empty()));
    assertThat(world.take(NEAR, RingMessage.JoinRequest.class)).hasSize(1);
  }

  @Test
  void theFounderCallsItsVotersAtOnce() {
    found(3, SELF.endpoint(), NEAR.endpoint(), FAR.endpoint());
    waits(NEAR, 3);
    waits(FAR, 3);
    for (Peer voter : List.of(NEAR, FAR)) {
      assertThat(world.take(voter, RingMessage.Probe.class))
          .singleElement()
          .matches(RingMessage.Probe::active);
    }
  }
}
