package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is sent for an operation in a quiet group of three, until its caller is answered. */
final class RoundTripTest {
  private static final Duration QUIET = Duration.ofSeconds(7);
  private static final String KEY = "k";

  private final Cluster cluster = new Cluster(3);
  private final List<Message> sent = new ArrayList<>();
  private Cluster.Node leader;
  private Cluster.Node other;

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    RaftGroup leading =
        cluster.leaders().stream()
            .filter(group -> group.replica.range().contains(Id.ofKey(KEY)))
            .findFirst()
            .orElseThrow();
    leader = cluster.live().stream().filter(this::leads).findFirst().orElseThrow();
    other = cluster.live().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    assertThat(leader.peer).isEqualTo(leading.replica.node.self());
    assertThat(leader.put(KEY, "first")).isInstanceOf(Result.Ok.class);
    assertThat(other.put(KEY, "second")).isInstanceOf(Result.Ok.class);
    cluster.run(QUIET);
    cluster.tap = this::note;
  }

  /** What leaders tell of disks now and then is no part of a write. */
  private void note(Message message) {
    if (!(message instanceof DiskMessage.DiskReports)) {
      sent.add(message);
    }
  }

  private boolean leads(Cluster.Node node) {
    return node.groups().stream()
        .anyMatch(
            group -> group.replica.isLeader() && group.replica.range().contains(Id.ofKey(KEY)));
  }

  private long count(Class<? extends Message> type) {
    return sent.stream().filter(type::isInstance).count();
  }

  /** One append to each follower, one answer from those who were in time, and nothing else. */
  private void expectOneRoundTrip(int besides) {
    long appends = count(LogMessage.Append.class);
    long replies = count(LogMessage.AppendReply.class);
    assertThat(appends).isEqualTo(2);
    assertThat(replies).isBetween(1L, 2L);
    assertThat(sent).hasSize((int) (appends + replies) + besides);
  }

  private void expectWritten(Result<WriteOutcome> result, long version) {
    assertThat(result).isEqualTo(Result.ok(new WriteOutcome.Written(version, false)));
  }

  @Test
  void writeAtLeaderTakesOneRoundTrip() {
    expectWritten(leader.put(KEY, "third"), 3);
    expectOneRoundTrip(0);
  }

  @Test
  void writeFromNonLeaderAddsOneRequestAndOneReply() {
    cluster.tap =
        message -> {
          if (count(FakeRouting.Reply.class) == 0) {
            sent.add(message);
          }
        };
    expectWritten(other.put(KEY, "third"), 3);
    assertThat(count(FakeRouting.Request.class)).isEqualTo(1);
    assertThat(count(FakeRouting.Reply.class)).isEqualTo(1);
    expectOneRoundTrip(2);
  }

  @Test
  void conditionalWriteTakesOneRoundTrip() {
    expectWritten(leader.put(KEY, WriteCondition.version(2), "third"), 3);
    expectOneRoundTrip(0);
  }

  @Test
  void conflictingWriteTakesOneRoundTrip() {
    assertThat(leader.put(KEY, WriteCondition.version(1), "third"))
        .isEqualTo(Result.ok(new WriteOutcome.Conflict(2, true)));
    expectOneRoundTrip(0);
  }

  @Test
  void deleteTakesOneRoundTrip() {
    expectWritten(leader.delete(KEY), 3);
    expectOneRoundTrip(0);
  }

  @Test
  void updateTakesOneRoundTripToReadAndOneToWrite() {
    Versioned read = leader.get(KEY).fold(found -> found, failure -> Versioned.NEVER);
    assertThat(read).isEqualTo(new Versioned(2, Optional.of(Bytes.utf8("second"))));
    expectOneRoundTrip(0);
    cluster.run(QUIET);
    sent.clear();
    expectWritten(leader.put(KEY, WriteCondition.version(read.version()), "third"), 3);
    expectOneRoundTrip(0);
  }

  /** The first one brings the lease. */
  @Test
  void consecutiveReadsUseLeaseAndSendNoMessages() {
    assertThat(leader.get(KEY)).isInstanceOf(Result.Ok.class);
    sent.clear();
    for (int i = 0; i < 10; i++) {
      assertThat(leader.get(KEY)).isInstanceOf(Result.Ok.class);
    }
    assertThat(sent).isEmpty();
  }

  @Test
  void concurrentWritesShareOneRoundTrip() {
    List<Cluster.Answer<WriteOutcome>> answers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Write write = new Write(KEY, WriteCondition.NONE, Optional.of(Bytes.utf8("value " + i)));
      answers.add(leader.write(write, Cluster.TIMEOUT));
    }
    assertThat(cluster.run(() -> answers.stream().allMatch(Cluster.Answer::isReachable), QUIET))
        .isTrue();
    expectOneRoundTrip(0);
  }

  @Test
  void followersLearnCommitIndexWithOneMoreAppend() {
    expectWritten(leader.put(KEY, "third"), 3);
    cluster.run(QUIET);
    assertThat(count(LogMessage.Append.class)).isEqualTo(4);
    assertThat(count(LogMessage.AppendReply.class)).isEqualTo(4);
    assertThat(sent).hasSize(8);
  }

  private void writeTwice() {
    expectWritten(leader.put(KEY, "third"), 3);
    cluster.run(Duration.ofSeconds(1));
    sent.clear();
    expectWritten(leader.put(KEY, "fourth"), 4);
    cluster.run(Duration.ofSeconds(1));
  }

  @Test
  void followersOfAnActiveArcLearnCommitIndexWithoutReplying() {
    writeTwice();
    assertThat(count(LogMessage.CommitNotice.class)).isEqualTo(2);
    assertThat(sent).hasSize(6);
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void anAppendMakesUpForALostCommitNotice() {
    cluster.lost = LogMessage.CommitNotice.class::isInstance;
    writeTwice();
    assertThat(cluster.replicasAgree()).isFalse();
    cluster.run(QUIET);
    assertThat(cluster.replicasAgree()).isTrue();
  }
}
