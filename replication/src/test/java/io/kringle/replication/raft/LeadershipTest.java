package io.kringle.replication.raft;

import static io.kringle.replication.raft.ReplicaFixture.ARC;
import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader commits, confirms reads, and gives up. */
final class LeadershipTest {
  private static final Peer A = peer(2);
  private static final Peer B = peer(3);

  private final ReplicaFixture here = new ReplicaFixture(peer(1), A, B);
  private final Leadership leadership =
      new Leadership(
          here.replica,
          here,
          here.applier,
          new RecordConsistency(here.replica),
          progress -> {
            throw new IllegalStateException("all members have a log");
          },
          lead -> new NoPlacement(),
          Mandate.REGULAR);

  private static final class NoPlacement implements Leadership.Placement {
    @Override
    public void step() {}

    @Override
    public boolean isWaiting() {
      return false;
    }

    @Override
    public boolean tryRollBack() {
      return false;
    }

    @Override
    public void end() {}
  }

  /** The log has two entries of the term before, and the first one of the present term. */
  @BeforeEach
  void lead() {
    here.haveLog(1, 1);
    here.replica.enterTerm(2);
    here.lead(Mandate.REGULAR);
    here.leadership = Optional.of(leadership);
    leadership.begin();
  }

  private void accept(Peer member, long index, long round) {
    answer(member, index, round, false);
  }

  private void answer(Peer member, long index, long round, boolean leased) {
    leadership.appended(
        member,
        new LogMessage.AppendReply(
            ARC,
            1,
            2,
            true,
            index,
            0,
            round,
            true,
            Optional.empty(),
            leased,
            false,
            false,
            WritePressure.NONE));
  }

  /** A round begins now, and one member grants the lease in its answer. */
  private void lease() {
    here.save();
    long round = leadership.startRound();
    here.world.run(Duration.ZERO);
    answer(A, 3, round, true);
  }

  /** Raft, section 5.4.2 and figure 8: a later leader might still replace them. */
  @Test
  void commitsEntriesOfEarlierTermOnlyWithEntryOfCurrentTerm() {
    here.save();
    accept(A, 2, 0);
    accept(B, 2, 0);
    assertThat(here.replica.commit()).isZero();
    assertThat(leadership.isSettled()).isFalse();
    accept(A, 3, 0);
    assertThat(here.replica.commit()).isEqualTo(3);
    assertThat(leadership.isSettled()).isTrue();
  }

  @Test
  void commitsLongLogOfEarlierTerm() {
    for (int i = 0; i < 8_192; i++) {
      here.replica.append(new Entry.Noop(2));
    }
    here.replica.enterTerm(3);
    here.lead(Mandate.REGULAR);
    leadership.begin();
    here.save();
    long last = here.replica.log.last();

    leadership.appended(
        A,
        new LogMessage.AppendReply(
            ARC,
            1,
            3,
            true,
            last,
            0,
            0,
            true,
            Optional.empty(),
            false,
            false,
            false,
            WritePressure.NONE));

    assertThat(here.replica.applied()).isEqualTo(last);
  }

  @Test
  void leaderCountsTowardsMajorityOnlyAfterPersistingEntry() {
    accept(A, 3, 0);
    assertThat(here.replica.commit()).as("not on its own disk yet").isZero();
    here.save();
    assertThat(here.replica.commit()).isEqualTo(3);
  }

  @Test
  void readWaitsForMajorityConfirmationSentAfterReadArrived() {
    here.save();
    accept(A, 3, 0);
    List<ClientMessage.Reply> answers = new ArrayList<>();
    leadership.reads.add(done -> done.accept(new ClientMessage.Busy()), 3, answers::add);
    here.save();
    accept(A, 3, 0);
    assertThat(answers).as("it may have said so before").isEmpty();
    accept(A, 3, 1);
    assertThat(answers).hasSize(1);
  }

  /** Its successor never answers. */
  @Test
  void writeHeldDuringLeadershipTransferRunsWhenTransferFails() {
    here.save();
    accept(A, 3, 0);
    leadership.transfer.begin(B);
    List<String> begun = new ArrayList<>();
    List<ClientMessage.Reply> turnedAway = new ArrayList<>();
    leadership.transfer.hold(() -> begun.add("write"), turnedAway::add);
    leadership.turnEnded();
    assertThat(begun).isEmpty();
    here.world.run(Duration.ofMillis(1_100));
    leadership.turnEnded();
    assertThat(begun).hasSize(1);
    leadership.transfer.begin(B);
    leadership.transfer.hold(() -> begun.add("write"), turnedAway::add);
    leadership.end();
    assertThat(begun).hasSize(1);
    assertThat(turnedAway).containsExactly(new ClientMessage.NotLeader(Optional.of(B), List.of()));
  }

  @Test
  void leaseExpiresOnLeaderEarlierThanOnVoters() {
    accept(A, 3, 0);
    assertThat(leadership.lease.isHeld()).isFalse();
    lease();
    assertThat(leadership.lease.isHeld()).isTrue();
    here.world.run(Duration.ofMillis(88));
    assertThat(leadership.lease.isHeld()).isTrue();
    here.world.run(Duration.ofMillis(1));
    assertThat(leadership.lease.isHeld()).isFalse();
  }

  @Test
  void leaseRequiresGrantsFromMajorityInSameRound() {
    long round = leadership.startRound();
    here.save();
    answer(A, 3, round, false);
    answer(B, 3, round - 1, true);
    assertThat(leadership.lease.isHeld()).as("one did not grant it, one did before").isFalse();
  }

  /** It is suspended after the read, and another member leads when it goes on. */
  @Test
  void leaseExpiresWhileLeaderIsStalled() {
    lease();
    here.world.stall(Duration.ofMillis(89));
    assertThat(leadership.lease.isHeld()).isFalse();
  }

  @Test
  void usingLeaseRenewsItOnlyAfterHalfItsDuration() {
    lease();
    here.world.run(Duration.ofMillis(40));
    here.world.take(LogMessage.Append.class, A);
    leadership.lease.use();
    here.world.run(Duration.ZERO);
    assertThat(here.world.take(LogMessage.Append.class, A)).as("a young one").isEmpty();
    here.world.run(Duration.ofMillis(10));
    leadership.lease.use();
    here.world.run(Duration.ZERO);
    assertThat(here.world.take(LogMessage.Append.class, A))
        .singleElement()
        .satisfies(append -> assertThat(append.lease()).isEqualTo(100));
  }

  @Test
  void membershipChangeInvalidatesLease() {
    lease();
    leadership.change(
        new Entry.ChangeMembers(2, peer(1), List.of(peer(1), A, B, peer(4)), List.of()));
    assertThat(leadership.lease.isHeld()).isFalse();
  }

  @Test
  void leaderHoldsNoLeaseAfterSendingTimeoutNow() {
    lease();
    here.world.run(Duration.ofMillis(5));
    leadership.transfer.begin(A);
    leadership.appended(
        A,
        new LogMessage.AppendReply(
            ARC,
            1,
            2,
            true,
            3,
            3,
            1,
            true,
            Optional.empty(),
            true,
            false,
            false,
            WritePressure.NONE));
    here.world.run(Duration.ZERO);
    assertThat(here.world.take(ElectionMessage.TimeoutNow.class, A)).isNotEmpty();
    assertThat(leadership.lease.isHeld()).isFalse();
    here.world.run(Duration.ofSeconds(2));
    lease();
    assertThat(leadership.lease.isHeld()).isFalse();
  }

  private int entriesFor(Peer member) {
    return here.world.take(LogMessage.Append.class, member).stream()
        .mapToInt(append -> append.entries().size())
        .sum();
  }

  /** Both members have the whole log, and {@code first} was the first to say so. */
  private void settle(Peer first, Peer second) {
    here.save();
    accept(first, 3, 0);
    accept(second, 3, 0);
    here.world.run(Duration.ofMillis(10));
    entriesFor(first);
    entriesFor(second);
  }

  private void read(Consumer<ClientMessage.Reply> done) {
    leadership.reads.add(reply -> reply.accept(new ClientMessage.Busy()), 3, done);
    here.replica.touch();
    here.world.run(Duration.ZERO);
  }

  private int appendsFor(Peer member) {
    return here.world.take(LogMessage.Append.class, member).size();
  }

  @Test
  void sendsARoundToTheFastestFollowerOnly() {
    settle(A, B);
    List<ClientMessage.Reply> answers = new ArrayList<>();
    read(answers::add);
    accept(A, 3, 1);
    here.world.run(Duration.ofMillis(100));

    assertThat(answers).hasSize(1);
    assertThat(appendsFor(A)).isEqualTo(1);
    assertThat(appendsFor(B)).isZero();
  }

  @Test
  void sendsALateRoundToTheOtherFollowerAndPrefersItFromThenOn() {
    settle(A, B);
    List<ClientMessage.Reply> answers = new ArrayList<>();
    read(answers::add);
    here.world.run(Duration.ofMillis(5));
    assertThat(appendsFor(B)).isEqualTo(1);
    answer(B, 3, 1, true);
    assertThat(answers).hasSize(1);

    read(answers::add);
    assertThat(appendsFor(B)).isEqualTo(1);
  }

  @Test
  void aReadThatArrivesDuringARoundWaitsForItsLease() {
    settle(A, B);
    List<ClientMessage.Reply> answers = new ArrayList<>();
    read(answers::add);
    read(answers::add);
    answer(A, 3, 1, true);
    here.world.run(Duration.ZERO);

    assertThat(answers).hasSize(2);
    assertThat(appendsFor(A)).isEqualTo(1);
  }

  @Test
  void aReadGetsItsOwnRoundIfTheRoundBeforeItBringsNoLease() {
    settle(A, B);
    List<ClientMessage.Reply> answers = new ArrayList<>();
    read(answers::add);
    read(answers::add);
    accept(A, 3, 1);
    here.world.run(Duration.ZERO);
    assertThat(answers).hasSize(1);

    accept(A, 3, 2);
    assertThat(answers).hasSize(2);
  }

  @Test
  void onlyAnEntryOrRoundThatBeganLaterConfirmsAMoment() {
    settle(A, B);
    here.replica.append(new Entry.Noop(2));
    read(reply -> {});
    Confirmations.Mark moment = leadership.confirmations.mark();
    here.save();
    accept(A, 4, 1);
    assertThat(here.replica.commit()).isEqualTo(4);
    assertThat(leadership.confirmations.hasLedAt(moment, 0)).isFalse();

    here.replica.append(new Entry.Noop(2));
    here.save();
    accept(A, 5, 1);
    assertThat(leadership.confirmations.hasLedAt(moment, 0)).isTrue();

    here.world.run(Duration.ofSeconds(1));
    Confirmations.Mark later = leadership.confirmations.mark();
    assertThat(leadership.confirmations.hasLedAt(later, 900)).isFalse();
    assertThat(leadership.confirmations.hasLedAt(later, 1_100)).isTrue();
  }

  @Test
  void sendsEntriesToFastestFollowerFirstAndBatchesForOther() {
    settle(A, B);
    here.replica.append(new Entry.Noop(2));
    here.replica.append(new Entry.Noop(2));
    here.world.run(Duration.ofMillis(4));
    assertThat(entriesFor(A)).isEqualTo(2);
    assertThat(entriesFor(B)).isZero();
    accept(A, 5, 0);
    assertThat(here.replica.commit()).isEqualTo(5);
    here.world.run(Duration.ofMillis(1));
    assertThat(here.world.take(LogMessage.Append.class, B))
        .singleElement()
        .satisfies(append -> {
          assertThat(append.entries()).hasSize(2);
          assertThat(append.commit()).isEqualTo(5);
        });
  }

  @Test
  void prefersOtherFollowerWhenFastestStopsResponding() {
    settle(A, B);
    here.replica.append(new Entry.Noop(2));
    here.world.run(Duration.ofMillis(5));
    assertThat(entriesFor(B)).isEqualTo(1);
    accept(B, 4, 0);
    assertThat(here.replica.commit()).isEqualTo(4);
    here.replica.append(new Entry.Noop(2));
    here.world.run(Duration.ZERO);
    assertThat(entriesFor(B)).isEqualTo(1);
  }

  @Test
  void flushesEntriesHeldForSlowerFollowerAtLimit() {
    settle(A, B);
    for (int i = 0; i < Replicator.MAX_HELD; i++) {
      here.replica.append(new Entry.Noop(2));
      here.world.run(Duration.ZERO);
    }
    assertThat(entriesFor(B)).isZero();
    here.replica.append(new Entry.Noop(2));
    here.world.run(Duration.ZERO);
    assertThat(entriesFor(B)).isEqualTo(Replicator.MAX_HELD + 1);
  }

  @Test
  void sendsEntriesToTransferTargetWithoutDelay() {
    settle(A, B);
    leadership.transfer.begin(B);
    here.replica.append(new Entry.Noop(2));
    here.world.run(Duration.ZERO);
    assertThat(entriesFor(B)).isEqualTo(1);
  }

  @Test
  void leaderWithPendingEntriesStepsDownWithoutMajority() {
    here.world.run(Duration.ofMillis(1_900));
    assertThat(here.replica.isLeader()).isTrue();
    here.world.run(Duration.ofMillis(500));
    assertThat(here.replica.isLeader()).isFalse();
  }

  @Test
  void idleLeaderStaysLeaderWithoutResponses() {
    here.save();
    accept(A, 3, 0);
    accept(B, 3, 0);
    here.world.run(Duration.ofMinutes(1));
    assertThat(here.replica.isLeader()).isTrue();
  }
}
