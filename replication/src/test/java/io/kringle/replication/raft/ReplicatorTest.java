package io.kringle.replication.raft;

import static io.kringle.replication.raft.ReplicaFixture.ARC;
import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.replication.Write;
import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader sends to one member, by what that has answered. */
final class ReplicatorTest {
  private static final Peer SELF = peer(1);
  private static final Peer MEMBER = peer(2);
  private static final Peer OTHER = peer(3);

  private final ReplicaFixture here = new ReplicaFixture(SELF, MEMBER, OTHER);
  private final Transfer transfer = new Transfer();
  private final ReadQueue reads = new ReadQueue(() -> FairShare.ANONYMOUS);
  private final Replicator replicator =
      new Replicator(
          here.replica,
          here.applier,
          reads,
          new LeaderLease(here.replica, new Quorum(here.replica), reads),
          progress -> transfer);
  private MemberProgress member;

  /** A transfer of the records, of which only the beginning is seen. */
  private static final class Transfer implements SnapshotTransfer {
    private boolean begun;
    private boolean complete;
    private boolean isOverdue;
    private int repetitions;

    @Override
    public Optional<String> describeProgress() {
      return Optional.empty();
    }

    @Override
    public boolean isAccepted() {
      return !isOffering();
    }

    @Override
    public boolean isOffering() {
      return false;
    }

    @Override
    public void begin() {
      begun = true;
    }

    @Override
    public boolean onStatus(SnapshotMessage.SnapshotStatus reply) {
      return complete;
    }

    @Override
    public void repeat() {
      repetitions++;
    }

    @Override
    public void end() {}

    @Override
    public boolean isAwaiting() {
      return isOverdue;
    }

    @Override
    public boolean isOverdue() {
      return isOverdue;
    }

    @Override
    public boolean isOutdated() {
      return false;
    }

    @Override
    public long needed(long inherited) {
      return inherited;
    }
  }

  @BeforeEach
  void lead() {
    here.haveLog(1, 1, 1, 2, 2, 2);
    here.replica.enterTerm(2);
    here.lead(Mandate.REGULAR);
    member = new MemberProgress(MEMBER, 7, here.world.now(), here.replica.node.storage);
  }

  private List<LogMessage.Append> sent() {
    return here.world.take(LogMessage.Append.class, MEMBER);
  }

  private void answer(boolean accepted, long index) {
    answer(accepted, index, true);
  }

  private void answer(boolean accepted, long index, boolean hasSpace) {
    replicator.onAppendReply(
        member,
        new LogMessage.AppendReply(
            ARC,
            1,
            2,
            accepted,
            index,
            0,
            0,
            hasSpace,
            Optional.empty(),
            false,
            false,
            !hasSpace,
            WritePressure.NONE));
  }

  @Test
  void rejectionMovesNextIndexBackToFollowerHint() {
    answer(false, 3);
    replicator.sendEntries(member);
    assertThat(sent())
        .singleElement()
        .satisfies(append -> {
          assertThat(append.previous()).isEqualTo(3);
          assertThat(append.previousTerm()).isEqualTo(1);
          assertThat(append.entries()).hasSize(3);
        });
    answer(true, 6);
    assertThat(member.match()).isEqualTo(6);
  }

  @Test
  void sendsOneAppendAtATimeUntilLogsMatch() {
    answer(false, 3);
    replicator.sendEntries(member);
    here.haveLog(2);
    replicator.sendEntries(member);
    assertThat(sent()).hasSize(1);
    answer(true, 6);
    replicator.sendEntries(member);
    here.haveLog(2);
    replicator.sendEntries(member);
    assertThat(sent()).as("nothing is waited for any more").hasSize(2);
  }

  @Test
  void staleRejectionDoesNotLowerMatchIndex() {
    answer(true, 6);
    answer(false, 3);
    replicator.sendEntries(member);
    assertThat(sent()).isEmpty();
    assertThat(member.match()).isEqualTo(6);
  }

  @Test
  void sendsSnapshotToFollowerBehindCompactedLog() {
    here.applier.commitTo(6);
    here.replica.log.compactTo(4);
    answer(false, 2);
    replicator.sendEntries(member);
    assertThat(transfer.begun).isTrue();
    assertThat(sent()).as("entries would not fit").isEmpty();
    transfer.complete = true;
    replicator.received(
        member,
        new SnapshotMessage.SnapshotStatus(
            ARC, 1, 2, 4, 2, here.replica.range().to(), Optional.empty(), true, Optional.empty()));
    replicator.sendEntries(member);
    assertThat(sent()).singleElement().matches(append -> append.previous() == 4);
  }

  @Test
  void keepsTheLogAfterASnapshotWhileFewButLargeEntriesAreMissing() {
    here.applier.commitTo(6);
    here.replica.log.compactTo(4);
    answer(false, 2);
    replicator.sendEntries(member);
    for (int i = 0; i < 20; i++) {
      Optional<Bytes> value = Optional.of(Bytes.of(new byte[300_000]));
      here.replica.append(ReplicaFixture.entry(2, new Write("k" + i, WriteCondition.NONE, value)));
    }
    here.save();
    here.applier.commitTo(26);
    transfer.complete = true;
    replicator.received(
        member,
        new SnapshotMessage.SnapshotStatus(
            ARC, 1, 2, 4, 2, here.replica.range().to(), Optional.empty(), true, Optional.empty()));

    answer(true, 7);
    assertThat(member.needed(0)).isEqualTo(7);

    answer(true, 26);
    assertThat(member.needed(0)).isEqualTo(Long.MAX_VALUE);
  }

  /** Seed 275 of the services: reads without end kept a voter from being filled. */
  @Test
  void resendsOverdueSnapshotChunkDespiteOtherReplies() {
    here.applier.commitTo(6);
    here.replica.log.compactTo(4);
    answer(false, 2);
    replicator.sendEntries(member);
    replicator.retry(member);
    assertThat(transfer.repetitions).isZero();
    transfer.isOverdue = true;
    replicator.retry(member);
    assertThat(transfer.repetitions).isEqualTo(1);
  }

  /** Or its log would be longer than those of the candidates that may need its vote. */
  @Test
  void sendsRemovalToRemovedVoterOnlyAfterCommit() {
    answer(true, 6);
    here.replica.append(new Entry.ChangeMembers(2, SELF, List.of(SELF, OTHER), List.of()));
    here.save();
    replicator.sendEntries(member);
    assertThat(sent()).isEmpty();
    here.applier.commitTo(7);
    replicator.sendEntries(member);
    assertThat(sent()).singleElement().matches(append -> append.entries().size() == 1);
  }

  @Test
  void withholdsPutsFromFollowerWithFullDisk() {
    answer(true, 6, false);
    Write write = new Write("key", WriteCondition.NONE, Optional.of(Bytes.utf8("value")));
    here.replica.append(ReplicaFixture.entry(2, write));
    here.save();
    replicator.sendEntries(member);
    assertThat(sent()).isEmpty();
    answer(true, 6, true);
    replicator.sendEntries(member);
    assertThat(sent()).hasSize(1);
  }

  /** It may lack only what came while it was down, which is in the log. */
  @Test
  void probesFollowerWithUnknownLogBeforeSendingSnapshot() {
    here.applier.commitTo(6);
    here.replica.log.compactTo(4);
    here.world.run(Duration.ofSeconds(1));
    replicator.retry(member);
    replicator.sendEntries(member);
    assertThat(sent()).singleElement().matches(append -> append.previous() == 6);
    answer(false, 5);
    replicator.sendEntries(member);
    assertThat(sent()).singleElement().matches(append -> append.entries().size() == 1);
    assertThat(transfer.begun).isFalse();
  }

  @Test
  void backsOffFromSilentFollowerAndSuspectsIt() {
    for (int i = 0; i < 1_000; i++) {
      here.world.run(Duration.ofMillis(10));
      replicator.retry(member);
      replicator.sendEntries(member);
    }
    assertThat(sent()).as("in ten seconds").hasSizeBetween(5, 8);
    assertThat(here.ring.suspected).isNotEmpty().containsOnly(MEMBER);
  }
}
