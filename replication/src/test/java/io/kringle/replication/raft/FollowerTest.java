package io.kringle.replication.raft;

import static io.kringle.replication.raft.ReplicaFixture.ARC;
import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.Write;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a follower takes over from a leader's log, and what it answers. */
final class FollowerTest {
  private static final Peer LEADER = peer(2);
  private static final Peer OTHER = peer(3);
  private static final Id MIDDLE = Id.ofHex("8".repeat(40));

  private final ReplicaFixture here = new ReplicaFixture(peer(1), LEADER, OTHER);
  private final Follower follower =
      new Follower(here.replica, here, here.applier, new RecordConsistency(here.replica));
  private final MessageDispatcher inbox = new MessageDispatcher();

  @BeforeEach
  void listen() {
    here.follower = Optional.of(follower);
    follower.listen(inbox);
  }

  private void append(
      Peer from, long term, long previous, long previousTerm, long commit, Entry... entries) {
    List<Bytes> encoded =
        Stream.of(entries).map(each -> Bytes.of(here.codec.encode(each))).toList();
    inbox.received(
        from,
        new LogMessage.Append(
            ARC, 1, term, previous, previousTerm, encoded, commit, 0, 0, 0, Optional.empty(), 0));
  }

  private LogMessage.AppendReply answerTo(Peer from) {
    here.save();
    List<LogMessage.AppendReply> answers = here.world.take(LogMessage.AppendReply.class, from);
    assertThat(answers).hasSize(1);
    return answers.get(0);
  }

  private List<Long> terms() {
    Log log = here.replica.log;
    return LongStream.rangeClosed(1, log.last()).mapToObj(log::termAt).toList();
  }

  @Test
  void entriesAreAcceptedOnceTheyAreOnDisk() {
    append(LEADER, 1, 0, 0, 0, new Entry.Noop(1), new Entry.Noop(1));
    assertThat(here.world.take(LogMessage.AppendReply.class, LEADER)).isEmpty();
    LogMessage.AppendReply answer = answerTo(LEADER);
    assertThat(answer.accepted()).isTrue();
    assertThat(answer.index()).isEqualTo(2);
  }

  /** A leader that needs this voter steps down sooner than the follower would give up. */
  @Test
  void stopsAskingForTheLogEvenIfLeadersKeepChanging() {
    assertThat(follower.asksForLog(LEADER)).isTrue();

    here.world.run(Duration.ofSeconds(3));
    follower.forgetTerm();
    assertThat(follower.asksForLog(OTHER)).isTrue();
    here.world.run(Duration.ofSeconds(3));
    follower.forgetTerm();

    assertThat(follower.asksForLog(LEADER)).isFalse();
  }

  @Test
  void asksForTheLogAgainAfterItHasMatchedALeader() {
    assertThat(follower.asksForLog(LEADER)).isTrue();
    here.world.run(Duration.ofSeconds(6));

    append(LEADER, 1, 0, 0, 0);

    assertThat(follower.asksForLog(LEADER)).isTrue();
  }

  @Test
  void keepsItsReplicaWhileItReplaysARemovalThatWasUndone() {
    List<Peer> others = List.of(LEADER, OTHER);

    append(LEADER, 1, 0, 0, 3, new Entry.ChangeMembers(1, LEADER, others, List.of()));
    assertThat(answerTo(LEADER).index()).isEqualTo(1);
    append(
        LEADER,
        1,
        1,
        1,
        3,
        new Entry.Noop(1),
        new Entry.ChangeMembers(1, LEADER, others, List.of(peer(1))));
    here.save();

    assertThat(here.replica.applied()).isEqualTo(3);
  }

  @Test
  void appliesAnEntryWithoutReadingItsRecord() {
    Write write = new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8("v")));

    append(LEADER, 1, 0, 0, 2, new Entry.Noop(1), ReplicaFixture.entry(1, write));
    here.save();

    assertThat(here.replica.applied()).isEqualTo(2);
    assertThat(here.disk.reads()).isZero();
    assertThat(here.disk.keys()).containsExactly("k");
    assertThat(here.disk.records()).isEqualTo(1);
  }

  @Test
  void anEntryThatArrivesCommittedIsAppliedOnlyOnceItIsOnDisk() {
    append(
        LEADER,
        1,
        0,
        0,
        1,
        ReplicaFixture.entry(1, new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8("v")))));

    assertThat(here.replica.applied()).isZero();
    assertThat(answerTo(LEADER).commit()).isEqualTo(1);
  }

  @Test
  void anEntryThatMustBeAppliedAtOnceIsWrittenToTheLogFirst() {
    here.replica.append(
        ReplicaFixture.entry(1, new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8("v")))));

    here.applier.applyKnown(1, 1);

    assertThat(here.disk.records()).isEqualTo(1);
    assertThat(here.node.storage.log(ARC, 1, 1, 1)).hasSize(1);
  }

  @Test
  void ignoresRowsOutsideItsRange() {
    Write write = new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8("v")));
    Id id = Id.ofKey("k");
    ReplicaFixture elsewhere =
        new ReplicaFixture(new Arc(id.next(), id), List.of(LEADER), List.of());
    elsewhere.replica.append(ReplicaFixture.entry(1, write));

    elsewhere.applier.commitTo(1);

    assertThat(elsewhere.replica.applied()).isEqualTo(1);
    assertThat(elsewhere.disk.records()).isZero();
  }

  @Test
  void rejectsAppendAfterGapAndReportsLastIndex() {
    here.haveLog(1, 1);
    append(LEADER, 2, 5, 2, 0, new Entry.Noop(2));
    LogMessage.AppendReply answer = answerTo(LEADER);
    assertThat(answer.accepted()).isFalse();
    assertThat(answer.index()).isEqualTo(2);
    assertThat(terms()).containsExactly(1L, 1L);
  }

  /** Raft, section 5.3: one answer for each term that differs, not for each entry. */
  @Test
  void rejectionSkipsAllEntriesOfConflictingTerm() {
    here.haveLog(1, 2, 2, 2);
    append(LEADER, 4, 4, 3, 0, new Entry.Noop(4));
    LogMessage.AppendReply answer = answerTo(LEADER);
    assertThat(answer.accepted()).isFalse();
    assertThat(answer.index()).isEqualTo(1);
  }

  @Test
  void onlyEntriesThatDifferAreReplaced() {
    here.haveLog(1, 1, 2, 2);
    append(LEADER, 3, 0, 0, 0, new Entry.Noop(1), new Entry.Noop(1));
    assertThat(terms()).as("a message that was overtaken").containsExactly(1L, 1L, 2L, 2L);
    append(LEADER, 3, 1, 1, 0, new Entry.Noop(1), new Entry.Noop(3));
    assertThat(terms()).containsExactly(1L, 1L, 3L);
  }

  /** Seed 14 of the store: the arc was not split twice, but by another leader. */
  @Test
  void acceptsSplitEntryThatReplacesUncommittedSplit() {
    here.haveLog(1);
    here.replica.append(new Entry.Split(2, MIDDLE));
    append(LEADER, 3, 2, 3, 0, new Entry.Split(3, MIDDLE));
    LogMessage.AppendReply answer = answerTo(LEADER);
    assertThat(answer.accepted()).isFalse();
    assertThat(answer.index()).isEqualTo(1);
    append(LEADER, 3, 1, 1, 0, new Entry.Noop(3), new Entry.Split(3, MIDDLE));
    assertThat(terms()).containsExactly(1L, 3L, 3L);
  }

  /** The entries behind those that the leader has sent may be another leader's. */
  @Test
  void commitsOnlyEntriesKnownToMatchLeaderLog() {
    here.haveLog(1, 1, 1);
    append(LEADER, 2, 0, 0, 3, new Entry.Noop(1));
    assertThat(here.replica.commit()).isEqualTo(1);
    assertThat(here.replica.applied()).isEqualTo(1);
  }

  @Test
  void rejectsAppendFromOlderTermAndReportsCurrentTerm() {
    here.follow(2, Optional.of(LEADER));
    append(OTHER, 1, 0, 0, 0, new Entry.Noop(1));
    LogMessage.AppendReply answer = answerTo(OTHER);
    assertThat(answer.accepted()).isFalse();
    assertThat(answer.term()).isEqualTo(2);
    assertThat(here.replica.leader()).contains(LEADER);
    assertThat(here.replica.log.last()).isZero();
  }

  /** One message is taken over as a whole or not at all. */
  @Test
  void ignoresWholeAppendContainingEntryFromFutureTerm() {
    append(LEADER, 1, 0, 0, 0, new Entry.Noop(1), new Entry.Noop(2));
    here.save();
    assertThat(here.world.take(LogMessage.AppendReply.class, LEADER)).isEmpty();
    assertThat(here.replica.log.last()).isZero();
    assertThat(here.replica.leader()).isEmpty();
  }

  @Test
  void followerWithFullDiskAcceptsEntriesOnlyUpToFirstPut() {
    here.node.setSpace(StorageSpace.Disk.of(SpaceLevel.FULL), 0);
    Write write = new Write("key", WriteCondition.NONE, Optional.of(Bytes.utf8("value")));
    Entry value = ReplicaFixture.entry(1, write);
    append(LEADER, 1, 0, 0, 3, new Entry.Noop(1), value, new Entry.Noop(1));
    LogMessage.AppendReply answer = answerTo(LEADER);
    assertThat(answer.accepted()).isTrue();
    assertThat(answer.index()).isEqualTo(1);
    assertThat(answer.hasSpace()).isFalse();
    assertThat(here.replica.commit()).isEqualTo(1);
  }
}
