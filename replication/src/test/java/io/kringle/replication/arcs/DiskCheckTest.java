package io.kringle.replication.arcs;

import static io.kringle.replication.raft.ReplicaFixture.ARC;
import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.Integrity;
import io.kringle.replication.arcs.transfer.SnapshotTransfers;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.raft.ReplicaFixture;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a node promises in an arc before it has heard from the voters. */
final class DiskCheckTest {
  private static final Peer SELF = peer(1);
  private static final Peer A = peer(2);
  private static final Peer B = peer(3);
  private static final Peer NEWCOMER = peer(4);
  private static final Peer WITNESS = peer(5);

  private final ReplicaFixture here = new ReplicaFixture(SELF, A, B);
  private final RaftGroup group =
      new RaftGroup(
          here.node,
          new SnapshotTransfers(here.world, here.node.config.transfer()),
          new Subjects(),
          ARC,
          here.replica.meta());
  private final List<Configuration> later = new ArrayList<>();
  private final DiskCheck check = new DiskCheck(here.node, Map.of(ARC, group), any -> later);

  private List<DiskMessage.RestartNotice> questionsTo(Peer voter) {
    return here.world.take(DiskMessage.RestartNotice.class, voter);
  }

  private void hearOfVoters(Peer... voters) {
    later.add(
        here.replica
            .configuration()
            .after(new Entry.ChangeMembers(1, A, List.of(voters), List.of())));
  }

  private void promise() {
    check.send(
        A, new ElectionMessage.VoteReply(ARC, 1, 1, false, 1, true, false, Optional.empty()));
  }

  private List<ElectionMessage.VoteReply> promisesTo(Peer voter) {
    return here.world.take(ElectionMessage.VoteReply.class, voter);
  }

  /** So that one that is dead does not take the time that the others have to answer. */
  @Test
  void queriesAllVotersInParallel() {
    check.offered(group);
    assertThat(questionsTo(A)).hasSize(1);
    assertThat(questionsTo(B)).hasSize(1);
  }

  @Test
  void holdsVoteRepliesUntilAllVotersConfirmDisk() {
    check.offered(group);
    long bootId = questionsTo(A).get(0).bootId();
    promise();
    check.onRestartReply(A, new DiskMessage.RestartReply(bootId, 0));
    assertThat(promisesTo(A)).isEmpty();
    check.onRestartReply(B, new DiskMessage.RestartReply(bootId, 0));
    assertThat(promisesTo(A)).hasSize(1);
  }

  @Test
  void releasesHeldVoteRepliesAfterTimeout() {
    check.offered(group);
    promise();
    here.world.run(Duration.ofMillis(199));
    assertThat(promisesTo(A)).isEmpty();
    here.world.run(Duration.ofMillis(1));
    assertThat(promisesTo(A)).hasSize(1);
  }

  /** Both others were replaced while it was away, and will never answer. */
  @Test
  void majorityOfNewerVotersCanConfirmDiskAfterRestart() {
    check.begin();
    long bootId = questionsTo(A).get(0).bootId();
    promise();
    hearOfVoters(SELF, NEWCOMER, B);
    here.world.run(Duration.ofSeconds(1));
    assertThat(questionsTo(NEWCOMER)).isNotEmpty();
    assertThat(promisesTo(A)).isEmpty();

    check.onRestartReply(NEWCOMER, new DiskMessage.RestartReply(bootId, 0));
    assertThat(promisesTo(A)).hasSize(1);
  }

  @Test
  void formerVoterNeedsConfirmationFromMajorityOfCurrentVoters() {
    check.begin();
    long bootId = questionsTo(A).get(0).bootId();
    promise();
    hearOfVoters(NEWCOMER, WITNESS);
    here.world.run(Duration.ofSeconds(1));
    answer(NEWCOMER, bootId, 0);
    assertThat(promisesTo(A)).isEmpty();
    answer(WITNESS, bootId, 0);
    assertThat(promisesTo(A)).hasSize(1);
  }

  private void answer(Peer voter, long bootId, long sequence) {
    check.onRestartReply(voter, new DiskMessage.RestartReply(bootId, sequence));
  }

  /** Starts, and hears much later that both others were replaced; returns its life. */
  private long startAmongNewVoters() {
    check.begin();
    promise();
    here.world.run(Duration.ofSeconds(10));
    hearOfVoters(SELF, NEWCOMER, WITNESS);
    while (questionsTo(WITNESS).isEmpty()) {
      assertThat(here.world.now()).isLessThan(Duration.ofHours(1).toNanos());
      here.world.run(Duration.ofMillis(10));
    }
    return questionsTo(NEWCOMER).get(0).bootId();
  }

  @Test
  void waitsForNewerVotersUntilTimeout() {
    long bootId = startAmongNewVoters();
    answer(NEWCOMER, bootId, 0);
    assertThat(promisesTo(A)).isEmpty();
    here.world.run(Duration.ofSeconds(2));
    assertThat(promisesTo(A)).hasSize(1);
  }

  @Test
  void queriedPeerCanFlagDiskAsOutdatedButUnknownNodeCannot() {
    long bootId = startAmongNewVoters();
    later.clear();
    answer(peer(6), bootId, 1_000);
    assertThat(check.problem()).as("a stranger does not").isEmpty();
    answer(WITNESS, bootId, 1_000);
    assertThat(check.problem()).isPresent();
  }

  @Test
  void dropsHeldPromisesAndMarksLaterOnesAfterLoss() {
    long bootId = startAmongNewVoters();

    answer(NEWCOMER, bootId, 1_000);
    here.world.run(Duration.ofSeconds(2));
    assertThat(promisesTo(A)).isEmpty();

    promise();
    assertThat(promisesTo(A))
        .singleElement()
        .satisfies(reply -> assertThat(reply.integrity()).isEqualTo(Integrity.TRUNCATED))
        .satisfies(reply -> assertThat(reply.disk().orElseThrow().start()).isGreaterThan(1_000));
  }
}
