package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Backups;
import io.kringle.replication.Integrity;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.Versioned;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.backup.BackupMessage;
import io.kringle.replication.context.ManualWorld;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose disks are put back to how they were some time ago. */
class OutdatedDiskTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int KEYS = 12;

  private static final int LOG_ENTRIES = 64;

  private final Cluster cluster =
      new Cluster(7, ReplicationConfig.DEFAULT.withLog(LOG_ENTRIES, 1 << 10));

  private void grow(int nodes) {
    cluster.grow(nodes);
    settle();
    write("first");
  }

  private void settle() {
    assertThat(cluster.settles(LONG)).as(cluster::describe).isTrue();
  }

  private void write(String value) {
    write(cluster.node(0), value);
  }

  private void write(Cluster.Node through, String value) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(through.put("key " + i, value).isOk()).as(cluster::describe).isTrue();
    }
  }

  private void assertAllHave(String value) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(cluster.node(0).get("key " + i))
          .as("key %d: %s", i, cluster.describe())
          .isInstanceOfSatisfying(
              Result.Ok.class,
              ok -> assertThat(((Versioned) ok.value()).value()).contains(Bytes.utf8(value)));
    }
  }

  /** The first two have acknowledged what the third has not heard of. */
  private Disk copyFromBeforeWhatTwoAcknowledged() {
    grow(3);
    Disk copy = cluster.node(1).disk.copy();
    cluster.node(2).kill();
    write("second");
    cluster.run(Duration.ofSeconds(1));
    return copy;
  }

  private long outdated() {
    return cluster.all().stream().filter(Cluster.Node::hasNoticedLoss).count();
  }

  @Test
  void detectsNodeRestartedFromOutdatedDisk() {
    Disk copy = copyFromBeforeWhatTwoAcknowledged();
    cluster.node(1).kill();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    cluster.node(2).restart();
    settle();

    assertThat(cluster.node(1).hasNoticedLoss()).isTrue();
    assertThat(outdated()).isEqualTo(1);
    assertAllHave("second");
  }

  /** Such a replica is left if old copies have lost the change that added it. */
  @Test
  void leaderRaisesItsGenerationToThatOfAFormerMember() {
    grow(4);
    Replica led = cluster.leaders().get(0).replica;
    Cluster.Node leader = cluster.node(led.node.self());
    Cluster.Node former =
        cluster.live().stream()
            .filter(node -> !led.configuration().includes(node.peer))
            .findFirst()
            .orElseThrow();
    long generation = led.generation() + 2;
    List<Peer> voters = led.configuration().voters();
    MemberMessage check =
        new MemberMessage.StaleCheck(led.arc, generation, led.term(), Optional.empty());

    for (int i = 0; i < 4; i++) {
      leader.later(Duration.ZERO, () -> leader.replication.received(former.peer, check));
      cluster.run(Duration.ofSeconds(5));
    }

    assertThat(led.generation()).isEqualTo(generation);
    assertThat(led.configuration().voters()).isEqualTo(voters);
  }

  /** What the leader knew of the others is on its disk. */
  @Test
  void detectsOutdatedDiskAfterAllNodesRestart() {
    Disk copy = copyFromBeforeWhatTwoAcknowledged();
    cluster.node(1).kill();
    cluster.node(0).kill();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    cluster.node(2).restart();
    cluster.run(Duration.ofMillis(100));
    cluster.node(0).restart();
    settle();

    assertThat(cluster.node(1).hasNoticedLoss()).isTrue();
    assertThat(outdated()).isEqualTo(1);
    assertAllHave("second");
  }

  @Test
  void nodeWithOutdatedDiskWaitsForAnIntactMajority() {
    Disk copy = copyFromBeforeWhatTwoAcknowledged();
    cluster.node(1).kill();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    cluster.run(Duration.ofSeconds(20));
    assertThat(cluster.node(1).replication.diskProblem()).isPresent();
    assertThat(cluster.node(1).groups()).noneMatch(group -> group.replica.isLeader());

    cluster.node(2).restart();
    settle();
    assertThat(cluster.node(1).hasNoticedLoss()).isTrue();
    assertAllHave("second");
  }

  @ParameterizedTest(name = "at node {0}")
  @ValueSource(ints = {0, 1})
  void arcBlockedByOutdatedDiskIsReportedAndCanBeRecovered(int at) {
    Disk copy = copyFromBeforeWhatTwoAcknowledged();
    cluster.node(1).kill();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    cluster.run(Duration.ofSeconds(20));
    Cluster.Node survivor = cluster.node(at);
    assertThat(survivor.replication.records().arcs())
        .isNotEmpty()
        .allSatisfy(arc ->
            assertThat(arc.health().problems())
                .contains(
                    cluster.node(1).peer.id().brief() + " " + UnavailableArc.BARRED,
                    UnavailableArc.remedy()));
    if (at == 1) {
      // The better replica would make the old copy refuse.
      cluster.node(0).kill();
      cluster.run(Duration.ofSeconds(5));
    }

    for (RaftGroup group : survivor.groups()) {
      assertThat(survivor.recover(group.replica.arc, RecoveryConsent.LOSE_WRITES))
          .matches(result -> result.fold(Recovery::recovered, failure -> false));
    }
    cluster.down().forEach(Cluster.Node::restart);

    settle();
    assertThat(cluster.node(1).replication.diskProblem()).isEmpty();
    if (at == 0) {
      assertAllHave("second");
    }
    write("third");
    assertAllHave("third");
  }

  /** The copy names a voter that was replaced since, and will never answer. */
  @Test
  void leaderConfirmsOutdatedDiskThatListsReplacedVoter() {
    grow(4);
    Disk copy = cluster.node(1).disk.copy();
    cluster.node(2).kill();
    settle();
    write("second");
    cluster.run(Duration.ofSeconds(1));
    cluster.node(1).kill();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    settle();

    assertThat(cluster.node(1).hasNoticedLoss()).isTrue();
    assertThat(outdated()).isEqualTo(1);
    assertAllHave("second");
  }

  /** Its disk has more changes by then than it had before it was put back, but not the same. */
  @Test
  void suspicionOfOutdatedDiskSurvivesRestart() {
    Disk copy = copyFromBeforeWhatTwoAcknowledged();
    Cluster.Node outdated = cluster.node(1);
    outdated.kill();
    outdated.disk = copy;
    outdated.restart();
    cluster.run(Duration.ofSeconds(5));
    assertThat(outdated.replication.diskProblem()).isPresent();

    ArcStorage storage = outdated.groups().get(0).replica.node.storage;
    for (int i = 0; i < 1_000; i++) {
      storage.commit(storage.batch(), result -> {});
    }
    cluster.run(Duration.ofSeconds(1));
    outdated.kill();
    outdated.restart();
    cluster.run(Duration.ofSeconds(5));
    assertThat(outdated.replication.diskProblem()).isPresent();

    cluster.node(2).restart();
    settle();
    assertThat(outdated.hasNoticedLoss()).isTrue();
    assertAllHave("second");
  }

  /** The only one that could tell it comes back last. */
  @Test
  void restartedSuspectNodeBlocksElectionUntilUpToDateNodeReturns() {
    Disk copy = copyFromBeforeWhatTwoAcknowledged();
    cluster.node(1).kill();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    cluster.run(Duration.ofSeconds(5));
    cluster.node(0).kill();
    cluster.node(1).kill();
    cluster.node(1).restart();
    cluster.node(2).restart();
    cluster.run(Duration.ofSeconds(10));
    assertThat(cluster.node(1).replication.diskProblem()).isPresent();
    assertThat(cluster.leaders()).isEmpty();

    cluster.node(0).restart();
    settle();
    assertThat(outdated()).isEqualTo(1);
    assertAllHave("second");
  }

  /**
   * With many later writes, the node that knows better is offered a snapshot instead of the log.
   */
  @ParameterizedTest(name = "after {0} later writes")
  @ValueSource(ints = {1, 4 * LOG_ENTRIES})
  void writesThatAnUnnoticedOldCopyLostAreReportedAndSetAside(int later) {
    Cluster.Node witness = loseWritesUnnoticed(later);

    cluster.forgetDecisions();
    witness.restart();
    cluster.run(Duration.ofSeconds(20));
    settle();

    assertThat(cluster.all()).anyMatch(node -> node.replication.arcsWithPossibleLoss() > 0);
    assertAllHave("third");
    assertHasSetAsideLostWrites(witness);
  }

  @Test
  void nodeThatWasRemovedMeanwhileSetsLostWritesAside() {
    Cluster.Node witness = loseWritesUnnoticed(2);
    List<Long> arcs = witness.groups().stream().map(group -> group.replica.arc).toList();
    cluster.grow(4);
    assertThat(cluster.run(() -> isRemovedFromAll(witness, arcs), LONG.multipliedBy(10))).isTrue();

    cluster.forgetDecisions();
    witness.restart();
    cluster.run(Duration.ofSeconds(20));
    settle();

    assertHasSetAsideLostWrites(witness);
    assertAllKeysHaveResumedOnce();
  }

  @Test
  void nodeWhoseArcsWereMergedMeanwhileSetsLostWritesAside() {
    Cluster.Node witness = loseWritesUnnoticed(2);
    cluster.grow(4);
    awaitReplacement(witness);

    cluster.forgetDecisions();
    witness.restart();
    cluster.run(Duration.ofSeconds(20));
    settle();

    assertHasSetAsideLostWrites(witness);
    assertAllKeysHaveResumedOnce();
  }

  @Test
  void lossIsReportedOnceAcrossRestartsOfTheNodeThatFoundIt() {
    Cluster.Node witness = loseWritesUnnoticed(2);
    cluster.grow(4);
    awaitReplacement(witness);
    cluster.forgetDecisions();
    witness.restart();
    assertThat(cluster.run(() -> !witness.replication.backups().setAside().isEmpty(), LONG))
        .isTrue();

    for (int i = 0; i < 2; i++) {
      witness.kill();
      witness.restart();
      cluster.run(Duration.ofSeconds(20));
      settle();

      assertAllKeysHaveResumedOnce();
    }
  }

  @ParameterizedTest(name = "replaced: {0}")
  @ValueSource(booleans = {false, true})
  void nodeThatMissedTooManyTermsToCompareSetsItsDataAside(boolean isReplaced) {
    Cluster.Node witness = loseWritesUnnoticed(LOG_ENTRIES);
    passMoreTermsThanAreKept();
    if (isReplaced) {
      cluster.grow(4);
      awaitReplacement(witness);
    }

    cluster.forgetDecisions();
    witness.restart();
    cluster.run(LONG);
    settle();

    assertHasSetAsideLostWrites(witness);
    assertAllHave("third");
  }

  @Test
  void nodeThatFindsNoFormerMemberSetsItsDataAside() {
    Cluster.Node witness = loseWritesUnnoticed(2);
    cluster.grow(4);
    awaitReplacement(witness);
    replaceLiveNodes();

    cluster.forgetDecisions();
    witness.restart();
    cluster.run(LONG);
    settle();

    assertHasSetAsideLostWrites(witness);
  }

  /** Replaces the live nodes by new ones, which know nothing of the arcs that have ended. */
  private void replaceLiveNodes() {
    List<Cluster.Node> old = List.copyOf(cluster.live());
    cluster.grow(cluster.size() + old.size());
    settle();
    for (Cluster.Node node : old) {
      node.kill();
      awaitReplacement(node);
    }
  }

  @Test
  void memberThatMissedTooManyTermsCatchesUpWithoutReportingALoss() {
    grow(3);
    Cluster.Node absent = cluster.node(0);
    absent.kill();
    passMoreTermsThanAreKept();

    absent.restart();
    cluster.run(LONG);
    settle();

    assertThat(absent.replication.diskProblem()).isEmpty();
    assertThat(cluster.all()).allMatch(node -> node.replication.arcsWithPossibleLoss() == 0);
    cluster.node(1).kill();
    cluster.run(Duration.ofSeconds(10));
    assertAllHave("first");
  }

  /** Restarts the two live nodes of a ring of three again and again. */
  private void passMoreTermsThanAreKept() {
    for (int i = 0; i < 2 * TermStart.MAX_KEPT; i++) {
      List<Cluster.Node> live = List.copyOf(cluster.live());
      live.forEach(Cluster.Node::kill);
      live.forEach(Cluster.Node::restart);
      cluster.run(Duration.ofSeconds(5));
    }
  }

  private void assertAllKeysHaveResumedOnce() {
    for (int i = 0; i < KEYS; i++) {
      Id id = Id.ofKey("key " + i);
      assertThat(cluster.leaders())
          .map(group -> group.replica)
          .filteredOn(replica -> replica.range().contains(id))
          .singleElement()
          .matches(replica -> replica.marks().possibleLoss() != 0 && replica.recoveries() == 1);
    }
  }

  @Test
  void nodeThatWasReplacedSetsNothingAsideIfNoWriteWasLost() {
    grow(3);
    Cluster.Node absent = cluster.node(0);
    absent.kill();
    cluster.node(1).kill();
    cluster.node(1).restart();
    cluster.grow(4);
    awaitReplacement(absent);

    absent.restart();
    cluster.run(Duration.ofSeconds(20));
    settle();

    assertThat(absent.replication.backups().setAside()).isEmpty();
    assertThat(outdated()).isZero();
    assertAllHave("first");
  }

  private boolean isRemovedFromAll(Cluster.Node node, List<Long> arcs) {
    return cluster.leaders().stream()
            .map(group -> group.replica)
            .filter(replica ->
                arcs.contains(replica.arc) && !replica.configurations.applied().includes(node.peer))
            .count()
        == arcs.size();
  }

  private void awaitReplacement(Cluster.Node absent) {
    cluster.run(Duration.ofMinutes(10));
    settle();
    assertThat(cluster.leaders())
        .hasSize(cluster.live().size())
        .noneMatch(group -> group.replica.configuration().includes(absent.peer));
  }

  /** Returns the only node that still has the writes, and which is down. */
  private Cluster.Node loseWritesUnnoticed(int laterWritesPerKey) {
    Disk copy = copyFromBeforeWhatTwoAcknowledged();
    cluster.node(0).kill();
    cluster.node(1).kill();
    cluster.forgetDecisions();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    cluster.node(2).restart();
    cluster.run(Duration.ofSeconds(10));
    for (int i = 0; i < laterWritesPerKey * KEYS; i++) {
      assertThat(cluster.node(2).put("key " + i % KEYS, "third").isOk()).isTrue();
    }
    return cluster.node(0);
  }

  private static void assertHasSetAsideLostWrites(Cluster.Node witness) {
    Backups backups = witness.replication.backups();
    assertThat(backups.setAside().keySet().stream().flatMap(number -> firstRows(witness, number)))
        .hasSize(KEYS)
        .map(row -> ((StoredState) row.value()).value().orElseThrow())
        .containsOnly(Bytes.utf8("second"));
  }

  private static Stream<BackupMessage.Row> firstRows(Cluster.Node node, long setAside) {
    Result<Page> page =
        node.call(
            done -> node.replication.backups().readSetAside(setAside, Optional.empty(), done));
    return ((BackupMessage.Content) Cluster.codec().decode(Outcomes.valueOf(page).content()))
        .rows().stream();
  }

  @Test
  void clusterResumesWhenAllDisksLoseRecentWrites() {
    grow(3);
    List<Disk> copies = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      copies.add(cluster.node(i).disk.copy());
      write("second " + i);
      cluster.run(Duration.ofSeconds(1));
    }
    write("last");
    cluster.run(Duration.ofSeconds(1));
    cluster.all().forEach(Cluster.Node::kill);
    cluster.forgetDecisions();
    for (int i = 0; i < 3; i++) {
      cluster.node(i).disk = copies.get(i);
      cluster.node(i).restart();
    }
    settle();

    write("again");
    assertAllHave("again");
  }

  @Test
  void recoveryFromAnOldCopySetsAsideLaterRecordsThatLackTheirLog() {
    grow(3);
    cluster.run(LONG);
    List<Disk> copies = List.of(cluster.node(1).disk.copy(), cluster.node(2).disk.copy());
    write("second");
    cluster.run(Duration.ofSeconds(1));
    cluster.all().forEach(Cluster.Node::kill);
    cluster.forgetDecisions();
    Cluster.Node witness = cluster.node(0);
    witness.disk = salvagedWithoutLogs(witness.disk);
    cluster.node(1).disk = copies.get(0);
    cluster.node(2).disk = copies.get(1);

    cluster.all().forEach(Cluster.Node::restart);
    cluster.run(LONG);

    assertThat(cluster.leaders()).isEmpty();
    for (RaftGroup group : cluster.node(1).groups()) {
      assertThat(cluster.node(1).recover(group.replica.arc, RecoveryConsent.LOSE_WRITES))
          .as(cluster::describe)
          .matches(result -> result.fold(Recovery::recovered, failure -> false));
    }
    cluster.run(Duration.ofSeconds(20));
    settle();
    assertAllHave("first");
    assertHasSetAsideLostWrites(witness);
  }

  /** Returns what {@link Salvage} leaves of a disk whose logs are unreadable. */
  private static Disk salvagedWithoutLogs(Disk disk) {
    Codec codec = Cluster.codec();
    ManualWorld world = new ManualWorld();
    ArcStorage storage = disk.open(world);
    ArcStorage.Batch batch = storage.batch();
    for (ArcStorage.Meta stored : storage.metas()) {
      if (codec.decode(stored.meta().array()) instanceof ArcMeta meta) {
        List<ArcStorage.LogEntry> log = storage.log(stored.arc(), 1, Long.MAX_VALUE, 1 << 20);
        long last = log.isEmpty() ? meta.applied() : log.getLast().index();
        ArcMeta kept =
            ArcMeta.keepingRecords(
                meta.configuration(), meta.term(), last, meta.marks(), meta.time());
        batch.removeLog(stored.arc(), 1, last);
        batch.putMeta(stored.arc(), Bytes.of(codec.encode(kept)));
      }
    }
    storage.commit(batch, result -> {});
    world.run(Duration.ofSeconds(1));
    return disk.reporting(Integrity.DAMAGED);
  }

  @Test
  void replicaWhoseArcOldCopiesHaveResumedAsksForARecoveryUntilItIsLed() {
    grow(3);
    Cluster.Node added = cluster.node(0);
    cluster.partition(List.of(added));
    cluster.run(Duration.ofSeconds(20));
    assertThat(added.replication.unavailableArcs()).noneMatch(UnavailableArc::isBlocked);

    added.groups().forEach(group -> group.availability.rivalled());

    assertThat(added.replication.unavailableArcs())
        .isNotEmpty()
        .allMatch(UnavailableArc::isBlocked);
    cluster.heal();
    settle();
    cluster.run(Duration.ofSeconds(5));
    cluster.partition(List.of(added));
    cluster.run(Duration.ofSeconds(20));
    assertThat(added.replication.unavailableArcs())
        .isNotEmpty()
        .noneMatch(UnavailableArc::isBlocked);
  }

  @Test
  void recoveryFromOneHistorySetsTheOtherAside() {
    grow(3);
    cluster.run(LONG);
    List<Disk> copies = List.of(cluster.node(1).disk.copy(), cluster.node(2).disk.copy());
    write("chosen");
    cluster.run(Duration.ofSeconds(1));
    cluster.all().forEach(Cluster.Node::kill);
    cluster.forgetDecisions();
    Cluster.Node other = cluster.node(1);
    other.disk = copies.get(0);
    cluster.node(2).disk = copies.get(1);
    other.restart();
    cluster.node(2).restart();
    cluster.run(LONG);
    write(other, "second");
    other.kill();
    cluster.node(2).kill();
    cluster.forgetDecisions();
    Cluster.Node chosen = cluster.node(0);
    chosen.restart();
    cluster.run(Duration.ofSeconds(10));

    chosen.groups().forEach(each -> chosen.recover(each.replica.arc, RecoveryConsent.LOSE_WRITES));
    other.restart();
    cluster.run(LONG);

    assertHasSetAsideLostWrites(other);
  }

  @Test
  void groupOfTwoLosesNothingWhenOneDiskIsRolledBack() {
    grow(2);
    cluster.add();
    cluster.run(Duration.ofMillis(1));
    cluster.node(2).kill();
    Disk copy = cluster.node(1).disk.copy();
    write("second");
    cluster.run(Duration.ofSeconds(1));
    cluster.node(1).kill();
    cluster.node(1).disk = copy;
    cluster.node(1).restart();
    cluster.node(2).restart();
    settle();

    assertAllHave("second");
  }

  /** Followers say nothing to each other; their leader tells them. */
  @Test
  void everyVoterLearnsDurableSequenceOfOtherVoters() {
    grow(6);
    Map<Peer, Long> before = new HashMap<>();
    for (Cluster.Node node : cluster.all()) {
      ReplicationContext context = node.groups().get(0).replica.node;
      before.put(context.self(), context.storage.sequence());
    }
    write("second");
    cluster.run(Duration.ofSeconds(11));

    for (Cluster.Node node : cluster.all()) {
      for (RaftGroup group : node.groups()) {
        Peer self = group.replica.node.self();
        boolean isWritten =
            IntStream.range(0, KEYS)
                .anyMatch(key -> group.replica.range().contains(Id.ofKey("key " + key)));
        for (Peer voter : group.replica.configuration().voters()) {
          if (isWritten && !voter.equals(self)) {
            assertThat(node.replication.durableSequenceOf(voter))
                .as("of %s, at %s", voter, self)
                .isGreaterThan(before.get(voter));
          }
        }
      }
    }
  }

  /** All of its records are gone, but not the file that says who it is. */
  @Test
  void emptyDiskWithSameIncarnationIsDetectedAsOutdated() {
    grow(3);
    cluster.node(1).kill();
    cluster.node(1).disk = new Disk();
    cluster.node(1).restart();
    settle();

    assertThat(cluster.node(1).hasNoticedLoss()).isTrue();
    assertAllHave("first");
  }

  @Test
  void killingAllNodesMarksNoDiskAsOutdated() {
    grow(3);
    for (int round = 0; round < 5; round++) {
      write("round " + round);
      cluster.all().forEach(Cluster.Node::kill);
      cluster.all().forEach(Cluster.Node::restart);
      settle();
      assertAllHave("round " + round);
    }
    assertThat(outdated()).isZero();
  }

  /** A node that looks for its ring is reached by its fellows before it knows what it has. */
  @Test
  void messagesReceivedBeforeStorageIsLoadedDoNotFlagDisk() {
    grow(3);
    for (Cluster.Node node : cluster.all()) {
      node.kill();
      node.recoversAfter = Duration.ofSeconds(3);
      node.restart();
      cluster.run(Duration.ofSeconds(6));
      settle();
    }
    assertThat(outdated()).isZero();
  }

  @Test
  void replyFromNonMemberDoesNotFlagDisk() {
    grow(3);
    Replication replication = cluster.node(1).replication;
    Peer stranger = new Peer(Id.ofKey("stranger"), new Endpoint("10.0.0.9", 9), 9);
    ReplicationContext other = cluster.node(0).groups().get(0).replica.node;
    long bootId = other.memberDisks.of(List.of(cluster.node(1).peer)).get(0).bootId();

    replication.received(stranger, new DiskMessage.RestartReply(bootId, Long.MAX_VALUE));

    assertThat(replication.diskProblem()).isEmpty();
    cluster.run(Duration.ofSeconds(5));
    assertThat(outdated()).isZero();
  }
}
