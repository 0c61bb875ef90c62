package io.kringle.replication.raft;

import static io.kringle.replication.raft.ReplicaFixture.ARC;
import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Votes, and how a member comes to ask for them. */
final class ElectionTest {
  private static final Peer SELF = peer(1);
  private static final Peer A = peer(2);
  private static final Peer B = peer(3);
  private static final Peer C = peer(4);

  private final ReplicaFixture here = new ReplicaFixture(SELF, A, B);
  private final Election election = new Election(here.replica, here);
  private final MessageDispatcher inbox = new MessageDispatcher();

  @BeforeEach
  void listen() {
    here.election = Optional.of(election);
    election.listen(inbox);
  }

  private void ask(Peer candidate, boolean pre, long term, long lastIndex, long lastTerm) {
    inbox.received(
        candidate,
        new ElectionMessage.RequestVote(
            ARC, Arc.CIRCLE, 1, term, pre, lastIndex, lastTerm, Optional.empty(), false));
  }

  private void answer(Peer voter, boolean pre, long asked) {
    inbox.received(
        voter,
        new ElectionMessage.VoteReply(
            ARC, 1, here.replica.term(), pre, asked, true, false, Optional.empty()));
  }

  /** What a candidate was told, once all that has to be on disk for it is there. */
  private List<Boolean> votesFor(Peer candidate) {
    here.save();
    return here.world.take(ElectionMessage.VoteReply.class, candidate).stream()
        .map(ElectionMessage.VoteReply::granted)
        .toList();
  }

  private List<ElectionMessage.RequestVote> requestsTo(Peer voter) {
    return here.world.take(ElectionMessage.RequestVote.class, voter);
  }

  @Test
  void aMemberVotesOnceInATerm() {
    ask(A, false, 1, 0, 0);
    ask(B, false, 1, 0, 0);
    ask(A, false, 1, 0, 0);
    assertThat(votesFor(A)).as("the same vote is repeated").containsExactly(true, true);
    assertThat(votesFor(B)).containsExactly(false);
    ask(B, false, 2, 0, 0);
    assertThat(votesFor(B)).containsExactly(true);
  }

  @Test
  void repliesWithVoteOnlyAfterPersistingVote() {
    ask(A, false, 1, 0, 0);
    assertThat(here.world.take(ElectionMessage.VoteReply.class, A)).isEmpty();
    assertThat(votesFor(A)).containsExactly(true);
  }

  @Test
  void deniesVoteToCandidateWithOutdatedLog() {
    here.haveLog(1, 2, 2);
    ask(A, false, 3, 2, 2);
    ask(B, false, 3, 9, 1);
    assertThat(votesFor(A)).as("a shorter log of the same term").containsExactly(false);
    assertThat(votesFor(B)).as("a longer log of an earlier term").containsExactly(false);
    assertThat(here.replica.term()).isEqualTo(3);
    ask(A, false, 3, 3, 2);
    assertThat(votesFor(A)).containsExactly(true);
  }

  @Test
  void aPreVoteIsRefusedWhileTheLeaderLives() {
    here.follow(1, Optional.of(A));
    ask(B, true, 2, 0, 0);
    assertThat(votesFor(B)).containsExactly(false);
    here.ring.see(List.of(SELF, B), List.of());
    ask(B, true, 2, 0, 0);
    assertThat(votesFor(B)).containsExactly(true);
    assertThat(here.replica.term()).as("a pre-vote binds no voter").isEqualTo(1);
    assertThat(here.replica.vote()).isEmpty();
  }

  /** It has started anew and may have lost the end of its log, so that it needs a leader itself. */
  @Test
  void followerForgetsLeaderThatRequestsVotesForNewTerm() {
    here.follow(1, Optional.of(A));
    ask(A, true, 1, 0, 0);
    ask(B, true, 2, 0, 0);
    assertThat(here.replica.leader()).as("an old request, or one of another").contains(A);
    ask(A, true, 2, 0, 0);
    assertThat(here.replica.leader()).isEmpty();
  }

  @Test
  void voterWithLongerLogCampaignsAfterRejectingCandidate() {
    here.haveLog(1, 1);
    here.follow(1, Optional.of(B));
    ask(A, true, 2, 1, 1);
    here.world.run(Duration.ZERO);
    assertThat(requestsTo(A)).as("the leader lives").isEmpty();
    here.ring.see(List.of(SELF, A), List.of());
    ask(A, true, 2, 1, 1);
    here.world.run(Duration.ZERO);
    assertThat(votesFor(A)).containsExactly(false, false);
    assertThat(requestsTo(A)).singleElement().matches(request -> request.lastIndex() == 2);
    ask(A, true, 2, 1, 1);
    here.world.run(Duration.ZERO);
    assertThat(requestsTo(A)).as("it may have refused while it had a leader").hasSize(1);
  }

  @Test
  void voterThatRejectedPreVoteCampaignsAsSoonAsLeaderIsLost() {
    here.follow(1, Optional.of(B));
    ask(A, true, 2, 0, 0);
    assertThat(votesFor(A)).containsExactly(false);
    election.leaderLost();
    here.world.run(Duration.ZERO);
    assertThat(requestsTo(A)).hasSize(1);
  }

  @Test
  void followerSuspectsLeaderAfterThreeUnansweredPings() {
    here.follow(1, Optional.of(A));
    election.pingLeader();
    here.world.run(Duration.ofMillis(899));
    assertThat(here.replica.leader()).contains(A);
    here.world.run(Duration.ofMillis(1));
    assertThat(here.world.take(ElectionMessage.Ping.class, A)).hasSize(3);
    assertThat(here.ring.suspected).containsExactly(A);
    assertThat(here.replica.leader()).isEmpty();
  }

  @Test
  void followerKeepsLeaderThatRespondsWhileBeingPinged() {
    here.follow(1, Optional.of(A));
    election.pingLeader();
    here.world.run(Duration.ofMillis(500));
    here.follow(1, Optional.of(A));
    here.world.run(Duration.ofSeconds(5));
    assertThat(here.ring.suspected).isEmpty();
    assertThat(here.replica.leader()).contains(A);
  }

  @Test
  void followerChecksALeaderThatPingsIt() {
    here.follow(1, Optional.of(A));

    inbox.received(B, new ElectionMessage.Ping(ARC, 1, 1));
    assertThat(here.world.take(ElectionMessage.Ping.class, A)).isEmpty();
    inbox.received(A, new ElectionMessage.Ping(ARC, 1, 1));

    assertThat(here.world.take(ElectionMessage.Ping.class, A)).hasSize(1);
  }

  @Test
  void skipsTermsThatARestartedVoterMayHaveForgotten() {
    election.leaderLost();
    here.save();

    inbox.received(
        A, new ElectionMessage.VoteReply(ARC, 1, 0, true, 1, true, true, Optional.empty()));

    assertThat(here.replica.term()).isGreaterThan(1);
  }

  @Test
  void candidateNeedsMajorityInPreVoteAndInVote() {
    election.leaderLost();
    here.save();
    assertThat(requestsTo(B)).extracting(each -> each.pre()).containsExactly(true);
    assertThat(here.replica.term()).as("it only asks whether it would be elected").isZero();
    answer(A, true, 1);
    assertThat(here.replica.term()).isEqualTo(1);
    assertThat(here.replica.vote()).contains(SELF);
    assertThat(requestsTo(B)).as("its own vote is not on disk yet").isEmpty();
    here.save();
    assertThat(requestsTo(B)).extracting(each -> each.pre()).containsExactly(false);
    assertThat(here.elected).isEmpty();
    answer(B, false, 1);
    assertThat(here.elected).containsExactly(Mandate.REGULAR);
  }

  @Test
  void failedPreVoteDoesNotIncreaseTerm() {
    election.leaderLost();
    here.world.run(Duration.ofSeconds(30));
    assertThat(requestsTo(A)).hasSizeGreaterThan(5).allMatch(each -> each.term() == 1);
    assertThat(here.replica.term()).isZero();
  }

  @Test
  void aVoteForAnEarlierTermDoesNotCount() {
    election.campaignNow();
    here.save();
    election.campaignNow();
    here.save();
    answer(A, false, 1);
    assertThat(here.elected).isEmpty();
    answer(A, false, 2);
    assertThat(here.elected).hasSize(1);
  }

  @Test
  void stoppingNodeDoesNotCampaign() {
    here.node.absences.add(SELF, Duration.ofMinutes(5), here.world.now());
    election.leaderLost();
    here.world.run(Duration.ofSeconds(5));
    assertThat(requestsTo(A)).isEmpty();
  }

  // Leases.

  /** The leader asks for a lease of 100 ms, in term 1. */
  private void lease(Peer leader) {
    here.follow(1, Optional.of(leader));
    here.replica.lease.grant(leader, 1, 100);
  }

  @Test
  void voterDefersVoteUntilLeaderLeaseExpires() {
    lease(A);
    here.ring.see(List.of(SELF, B), List.of());
    ask(B, true, 2, 0, 0);
    ask(B, false, 2, 0, 0);
    here.world.run(Duration.ofMillis(99));
    assertThat(here.world.take(ElectionMessage.VoteReply.class, B)).isEmpty();
    assertThat(here.replica.term()).as("the leader is not disturbed").isEqualTo(1);
    here.world.run(Duration.ofMillis(1));
    assertThat(votesFor(B))
        .as("the later request took the place of the first")
        .containsExactly(true);
  }

  @Test
  void voterDropsDeferredVoteRequestWhenLeaderRenewsLease() {
    lease(A);
    ask(B, false, 2, 0, 0);
    here.world.run(Duration.ofMillis(50));
    here.replica.lease.grant(A, 2, 100);
    here.world.run(Duration.ofSeconds(1));
    assertThat(votesFor(B)).isEmpty();
    assertThat(here.replica.term()).isEqualTo(1);
  }

  @Test
  void followerDoesNotCampaignBeforeLeaderLeaseExpires() {
    lease(A);
    election.leaderLost();
    election.campaignNow();
    here.world.run(Duration.ofMillis(99));
    assertThat(requestsTo(B)).isEmpty();
    here.world.run(Duration.ofSeconds(1));
    assertThat(requestsTo(B)).isNotEmpty();
  }

  @Test
  void leadershipTransferLetsVotersIgnoreLeaderLease() {
    lease(A);
    inbox.received(A, new ElectionMessage.TimeoutNow(ARC, 1, 1));
    here.save();
    assertThat(requestsTo(B)).extracting(each -> each.released()).containsExactly(true);
    here.replica.lease.grant(A, 2, 100);
    inbox.received(
        B,
        new ElectionMessage.RequestVote(
            ARC, Arc.CIRCLE, 1, 3, false, 0, 0, Optional.empty(), true));
    assertThat(votesFor(B)).containsExactly(true);
  }

  @Test
  void successorAcceptsVoteThatTakesOneSecond() {
    here.follow(1, Optional.of(A));
    inbox.received(A, new ElectionMessage.TimeoutNow(ARC, 1, 1));
    here.save();
    here.world.run(Duration.ofSeconds(1));
    answer(B, false, 2);
    assertThat(here.replica.isLeader()).isTrue();
  }

  @Test
  void voterCampaignsOnlyAfterSlowSuccessorHasHadItsTime() {
    here.follow(1, Optional.of(A));
    inbox.received(
        B,
        new ElectionMessage.RequestVote(
            ARC, Arc.CIRCLE, 1, 2, false, 0, 0, Optional.empty(), true));
    assertThat(votesFor(B)).containsExactly(true);
    here.world.run(Duration.ofMillis(1_400));
    assertThat(requestsTo(A)).isEmpty();
    here.world.run(Duration.ofMillis(400));
    assertThat(requestsTo(A)).isNotEmpty();
  }

  @Test
  void restartedVoterWaitsMaximumLeaseTimeBeforeVoting() {
    here.replica.recover();
    ask(B, false, 1, 0, 0);
    here.world.run(ReplicationConfig.MAX_LEASE.minusMillis(1));
    assertThat(here.world.take(ElectionMessage.VoteReply.class, B)).isEmpty();
    here.world.run(Duration.ofMillis(1));
    assertThat(votesFor(B)).containsExactly(true);
  }

  @Test
  void aLeaseThatIsTooLongIsNotGranted() {
    here.follow(1, Optional.of(A));
    here.replica.lease.grant(A, 1, ReplicationConfig.MAX_LEASE.toMillis() + 1);
    assertThat(here.replica.lease.covers(1)).isFalse();
    ask(B, false, 2, 0, 0);
    assertThat(votesFor(B)).containsExactly(true);
  }

  // Changes of voters.

  private void proposeAFourthVoter(Peer proposer) {
    here.replica.append(new Entry.ChangeMembers(0, proposer, List.of(SELF, A, B, C), List.of()));
    here.save();
    election.campaignNow();
    here.save();
    answer(A, false, 1);
  }

  /** Two of the three former voters are enough, where the change needs three of four. */
  @Test
  void proposerOfUncommittedMembershipChangeIsElectedByOldMajority() {
    proposeAFourthVoter(SELF);
    assertThat(here.elected).containsExactly(Mandate.ROLLBACK);
  }

  @Test
  void candidateThatDidNotProposeChangeNeedsMajorityOfNewVoters() {
    proposeAFourthVoter(A);
    assertThat(here.elected).isEmpty();
    answer(C, false, 1);
    assertThat(here.elected).containsExactly(Mandate.REGULAR);
  }
}
