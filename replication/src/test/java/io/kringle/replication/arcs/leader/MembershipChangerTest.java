package io.kringle.replication.arcs.leader;

import static io.kringle.replication.raft.ReplicaFixture.ARC;
import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Mandate;
import io.kringle.replication.raft.RecordConsistency;
import io.kringle.replication.raft.ReplicaFixture;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * The changes that a leader proposes when the ring changes around its arc. Members that a test does
 * not name are silent.
 */
final class MembershipChangerTest {
  private static final Peer BEFORE = peer(2);
  private static final Peer SELF = peer(4);
  private static final Peer AFTER = peer(6);
  private static final Peer NEXT = peer(8);
  private static final Peer FAR = peer(10);

  /** The ring knows it neither as a leaf nor as failed. */
  private static final Peer UNSEEN = peer(12);

  private static final Arc OWN = Arc.owned(BEFORE.id(), SELF.id(), AFTER.id());
  private static final Duration STEP = Duration.ofMillis(10);

  private final List<String> changes = new ArrayList<>();

  /** The last index that each member with a full disk has stored. */
  private final Map<Peer, Long> storedUpTo = new HashMap<>();

  private ReplicaFixture here;
  private Leadership leadership;

  /** Whether members take entries, and have not come to the leader's latest question. */
  private boolean answersAreOld;

  private void lead(Arc arc, List<Peer> voters, List<Peer> learners) {
    here = new ReplicaFixture(arc, voters, learners);
    here.ring.see(List.of(BEFORE, SELF, AFTER, NEXT, FAR), List.of(UNSEEN.id()));
    here.replica.enterTerm(1);
    here.lead(Mandate.REGULAR);
    leadership =
        new Leadership(
            here.replica,
            here,
            here.applier,
            new RecordConsistency(here.replica),
            progress -> {
              throw new IllegalStateException("the log reaches all members");
            },
            lead -> new MembershipChanger(here.replica, lead),
            Mandate.REGULAR);
    here.leadership = Optional.of(leadership);
    leadership.begin();
  }

  private void leadOwnArc() {
    lead(OWN, List.of(SELF, BEFORE, AFTER), List.of());
  }

  /** Lets time pass in which these members take all that they are sent. */
  private void pass(Duration time, Peer... members) {
    for (long passed = 0; passed < time.toNanos(); passed += STEP.toNanos()) {
      here.world.run(STEP);
      for (Peer member : members) {
        here.world.take(LogMessage.Append.class, member).forEach(a -> accept(member, a));
      }
      leadership.reconcile();
      String now = describe(here.replica.configuration());
      if (changes.isEmpty() || !changes.getLast().equals(now)) {
        changes.add(now);
      }
    }
  }

  private void passUntil(BooleanSupplier condition, Peer... members) {
    for (int i = 0; i < 1_000 && !condition.getAsBoolean(); i++) {
      pass(STEP, members);
    }
    assertThat(condition.getAsBoolean()).as("after %s", changes).isTrue();
  }

  private void accept(Peer member, LogMessage.Append append) {
    long last = append.previous() + append.entries().size();
    leadership.appended(
        member,
        new LogMessage.AppendReply(
            ARC,
            append.generation(),
            append.term(),
            true,
            Math.min(last, storedUpTo.getOrDefault(member, last)),
            append.commit(),
            answersAreOld ? 0 : append.round(),
            true,
            Optional.empty(),
            false,
            false,
            false,
            WritePressure.NONE));
  }

  /** The numbers of the voters, and after a plus those of the learners. */
  private static String describe(Configuration configuration) {
    return numbers(configuration.voters())
        + (configuration.learners().isEmpty() ? "" : " + " + numbers(configuration.learners()));
  }

  private static String numbers(List<Peer> peers) {
    return String.join(
        " ", peers.stream().map(each -> "" + (each.endpoint().port() - 1_000)).toList());
  }

  @Test
  void leavesCorrectlyPlacedGroupUnchanged() {
    leadOwnArc();
    pass(Duration.ofSeconds(20), BEFORE, AFTER);
    assertThat(changes).containsExactly("4 2 6");
    assertThat(here.replica.log.last()).isEqualTo(1);
  }

  /**
   * Seed 7711183 of {@code sim store}: with the dead voter among four, the arc depended on the new
   * one, whose disk then turned out to be an old copy.
   */
  @Test
  void aVoterThatDiedBeforeTheLeaderStartedIsRemovedBeforeAnotherIsAdded() {
    lead(OWN, List.of(SELF, BEFORE, UNSEEN), List.of(AFTER));
    pass(Duration.ofSeconds(5), BEFORE, AFTER);
    assertThat(changes).containsSequence("4 2 + 6", "4 2 6").doesNotContain("4 2 12 6");
  }

  /**
   * Seed 10000133 of {@code sim services}: a former voter with a full disk was added again. Its log
   * ended before its removal, so it discarded its replica when a lagging member reported that.
   */
  @Test
  void promotesLearnerOnlyAfterItStoresTheEntryThatAddedIt() {
    lead(OWN, List.of(SELF, BEFORE, NEXT), List.of());
    passUntil(() -> here.replica.configuration().learns(AFTER), BEFORE, NEXT);
    storedUpTo.put(AFTER, here.replica.configurations.latestIndex() - 1);
    pass(Duration.ofSeconds(5), BEFORE, NEXT, AFTER);
    assertThat(leadership.progress(AFTER).orElseThrow().match()).isPositive();
    assertThat(changes).endsWith("4 2 8 + 6");
    storedUpTo.clear();
    pass(Duration.ofSeconds(5), BEFORE, NEXT, AFTER);
    assertThat(changes).endsWith("4 2 8 + 6", "4 2 8 6", "4 2 6");
  }

  /** It goes just before the other votes, so that the living are a majority at each moment. */
  @Test
  void aDeadMemberIsReplacedOnceTheReplacementHasCaughtUp() {
    leadOwnArc();
    pass(STEP, BEFORE, AFTER);
    here.ring.see(List.of(BEFORE, SELF, NEXT, FAR), List.of());
    pass(Duration.ofSeconds(9), BEFORE);
    assertThat(changes).as("it may come back").containsExactly("4 2 6");
    pass(Duration.ofSeconds(60), BEFORE);
    assertThat(changes).as("the next node is silent").containsExactly("4 2 6", "4 2 6 + 8");
    pass(Duration.ofSeconds(5), BEFORE, NEXT);
    assertThat(changes).containsExactly("4 2 6", "4 2 6 + 8", "4 2 + 8", "4 2 8");
  }

  @Test
  void removesMemberThatLostDiskImmediatelyAndReaddsItAsLearner() {
    leadOwnArc();
    pass(STEP, BEFORE, AFTER);
    Peer restart = new Peer(AFTER.id(), AFTER.endpoint(), 2);
    here.ring.see(List.of(BEFORE, SELF, restart, NEXT, FAR), List.of());
    pass(Duration.ofSeconds(1), BEFORE, restart);
    assertThat(changes).containsExactly("4 2 6", "4 2", "4 2 + 6", "4 2 6");
    assertThat(here.replica.configuration().votes(restart)).isTrue();
  }

  @Test
  void leavingMemberStaysVoterUntilReplacementIsPromoted() {
    leadOwnArc();
    pass(STEP, BEFORE, AFTER);
    here.node.leavingPeers.add(AFTER, here.world.now());
    pass(Duration.ofSeconds(1), BEFORE, AFTER, NEXT);
    assertThat(changes).containsExactly("4 2 6", "4 2 6 + 8", "4 2 6 8", "4 2 8");
  }

  @Test
  void startsNextChangeOnlyAfterPreviousChangeCommits() {
    lead(OWN, List.of(SELF, BEFORE, AFTER), List.of(FAR));
    here.node.leavingPeers.add(AFTER, here.world.now());
    pass(STEP, BEFORE, AFTER);
    pass(Duration.ofMillis(500));
    assertThat(changes).as("a learner goes first").containsExactly("4 2 6");
    pass(Duration.ofMillis(500), BEFORE, AFTER);
    assertThat(changes).containsExactly("4 2 6", "4 2 6 + 8");
  }

  /** It was heard a moment ago, and may be lost since. */
  @Test
  void promotesLearnerOnlyAfterFreshResponsesFromNewVoters() {
    leadOwnArc();
    here.node.leavingPeers.add(AFTER, here.world.now());
    answersAreOld = true;
    pass(Duration.ofSeconds(10), BEFORE, AFTER, NEXT);
    assertThat(changes).last().isEqualTo("4 2 6 + 8");
    answersAreOld = false;
    pass(Duration.ofSeconds(1), BEFORE, AFTER, NEXT);
    assertThat(changes).contains("4 2 6 8");
  }

  /** Two of the three former voters live, which are no majority of the four. */
  @Test
  void revertsChangeWhenNewVotersDoNotRespond() {
    leadOwnArc();
    here.node.leavingPeers.add(AFTER, here.world.now());
    passUntil(() -> changes.contains("4 2 6 8"), BEFORE, AFTER, NEXT);
    pass(Duration.ofSeconds(3), BEFORE);
    assertThat(changes).last().isEqualTo("4 2 6 + 8");
    assertThat(here.replica.isLeader()).isTrue();
    assertThat(here.replica.commit()).isEqualTo(here.replica.log.last());
  }

  @Test
  void splitsArcAtOwnershipBoundary() {
    lead(new Arc(OWN.from(), FAR.id()), List.of(SELF, BEFORE, AFTER), List.of());
    pass(STEP, BEFORE, AFTER);
    pass(STEP, BEFORE, AFTER);
    assertThat(here.replica.configuration().arc()).isEqualTo(OWN);
  }

  private List<ElectionMessage.TimeoutNow> handedOverTo(Peer successor) {
    return here.world.take(ElectionMessage.TimeoutNow.class, successor);
  }

  @Test
  void transfersLeadershipToArcOwnerOnceOwnerHasCaughtUp() {
    Arc arc = Arc.owned(SELF.id(), AFTER.id(), NEXT.id());
    lead(arc, List.of(SELF, AFTER, NEXT), List.of());
    pass(Duration.ofMillis(500), NEXT);
    assertThat(handedOverTo(AFTER)).isEmpty();
    assertThat(handedOverTo(NEXT)).isEmpty();
    pass(Duration.ofMillis(500), NEXT, AFTER);
    assertThat(handedOverTo(AFTER)).isNotEmpty();
  }

  @Test
  void leaderWithFullDiskTransfersLeadership() {
    leadOwnArc();
    pass(Duration.ofMillis(500), BEFORE, AFTER);
    assertThat(handedOverTo(AFTER)).isEmpty();
    here.node.setSpace(StorageSpace.Disk.of(SpaceLevel.FULL), 0);
    pass(Duration.ofMillis(500), BEFORE, AFTER);
    assertThat(handedOverTo(AFTER)).isNotEmpty();
  }
}
