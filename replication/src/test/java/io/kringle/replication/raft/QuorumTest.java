package io.kringle.replication.raft;

import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader takes to be agreed, by what it knows of the other members. */
final class QuorumTest {
  private static final Peer SELF = peer(1);
  private static final Peer A = peer(2);
  private static final Peer B = peer(3);
  private static final Peer C = peer(4);
  private static final Peer LEARNER = peer(5);

  private final ReplicaFixture here =
      new ReplicaFixture(Arc.CIRCLE, List.of(SELF, A, B, C), List.of(LEARNER));
  private final Quorum quorum = new Quorum(here.replica);

  @BeforeEach
  void begin() {
    here.haveLog(1, 1, 1, 1, 1, 1, 1, 1, 1);
    quorum.followConfiguration();
  }

  private void has(Peer member, long index) {
    quorum.progress(member).orElseThrow().accepted(index);
  }

  private long agreed() {
    return quorum.agreed(progress -> progress.match, 9);
  }

  @Test
  void halfOfTheVotersIsNoMajority() {
    has(A, 8);
    assertThat(agreed()).isZero();
    has(B, 5);
    assertThat(agreed()).isEqualTo(5);
  }

  @Test
  void learnerDoesNotCountTowardsMajority() {
    has(A, 8);
    has(LEARNER, 8);
    assertThat(agreed()).isZero();
  }

  @Test
  void usesNewestConfigurationBeforeItIsCommitted() {
    has(A, 8);
    here.replica.append(new Entry.ChangeMembers(1, SELF, List.of(SELF, A, B), List.of()));
    quorum.followConfiguration();
    assertThat(agreed()).as("two of three").isEqualTo(8);
    assertThat(quorum.progress(C)).isEmpty();
    assertThat(quorum.progress(LEARNER)).isEmpty();
  }

  @Test
  void newIncarnationDoesNotInheritReplicationProgress() {
    has(A, 8);
    assertThat(quorum.progress(new Peer(A.id(), A.endpoint(), 2))).isEmpty();
  }

  @Test
  void majorityIsUnreachableWhenHalfOfVotersAreDead() {
    here.ring.see(List.of(SELF, A, B), List.of());
    assertThat(quorum.mayReachMajority()).isTrue();
    here.ring.see(List.of(SELF, A), List.of());
    assertThat(quorum.mayReachMajority()).isFalse();
  }

  /** Three voters that are up to date have to be left, the leader included. */
  @Test
  void voterIsRemovableOnlyIfRemainingVotersAreUpToDate() {
    has(A, 9);
    assertThat(quorum.canSpare(C)).isFalse();
    has(B, 9);
    assertThat(quorum.canSpare(C)).isTrue();
    assertThat(quorum.canSpare(B)).as("C has nothing yet").isFalse();
    here.node.leavingPeers.add(A, here.world.now());
    assertThat(quorum.canSpare(C)).as("A is about to leave").isFalse();
  }

  @Test
  void reportsSpaceOnlyIfMajorityHasDiskSpace() {
    quorum.progress(A).orElseThrow().hasSpace = false;
    assertThat(quorum.haveSpace()).isTrue();
    quorum.progress(B).orElseThrow().hasSpace = false;
    assertThat(quorum.haveSpace()).isFalse();
  }

  @Test
  void retainsLogForAbsentMemberUntilAbsenceExpires() {
    for (Peer each : List.of(A, B, C, LEARNER)) {
      has(each, 4);
    }
    assertThat(quorum.needed(0)).as("all are there").isEqualTo(Long.MAX_VALUE);
    here.node.absences.add(B, Duration.ofMinutes(5), here.world.now());
    here.ring.see(List.of(SELF, A, C, LEARNER), List.of());
    assertThat(quorum.needed(0)).isEqualTo(4);
    here.world.run(Duration.ofMinutes(5));
    assertThat(quorum.needed(0)).as("it is late").isEqualTo(Long.MAX_VALUE);
  }
}
