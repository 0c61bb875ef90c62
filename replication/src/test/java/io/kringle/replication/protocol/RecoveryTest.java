package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.Backups;
import io.kringle.replication.Integrity;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.arcs.RecoverySurvey;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The way out when a majority of an arc's members is gone for good. */
class RecoveryTest {
  private static final Duration SETTLING = Duration.ofSeconds(60);
  private static final int RECORDS = 20;

  /** The first version that a key gets after a recovery. */
  private static final long NEXT_VERSION = RestorePlan.nextEpoch(0) + 1;

  private final Cluster cluster = new Cluster(1);

  private void grow(int count) {
    cluster.grow(count);
    settle();
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.node(0).put("key " + i, "value " + i).isOk()).isTrue();
    }
    settle();
  }

  private void settle() {
    assertThat(cluster.settles(SETTLING)).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).as(cluster::describe).isTrue();
  }

  private void expectFilled(Cluster.Node node) {
    for (int i = 0; i < RECORDS; i++) {
      assertThat(node.get("key " + i))
          .as(cluster::describe)
          .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("value " + i)))));
    }
  }

  private static Recovery found(Result<Recovery> result) {
    return result.fold(
        recovery -> recovery,
        failure -> {
          throw new AssertionError(failure.toString());
        });
  }

  /** Recovers every arc that a node keeps. */
  private void recoverAll(Cluster.Node node) {
    for (RaftGroup group : node.groups()) {
      Recovery recovery = found(node.recover(group.replica.arc, RecoveryConsent.LOSE_WRITES));
      assertThat(recovery.obstacles()).isEmpty();
      assertThat(recovery.recovered()).isTrue();
    }
  }

  private void killForGood(Cluster.Node... nodes) {
    for (Cluster.Node node : nodes) {
      node.kill();
    }
    cluster.run(Duration.ofSeconds(3));
  }

  @Test
  void lastSurvivorServesAfterRecoveryAndGroupRegrows() {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    Cluster.Node last = cluster.node(0);
    assertThat(last.get("key 1").isOk()).isFalse();

    recoverAll(last);

    assertThat(last.replication.stats().recovered()).isPositive();
    expectFilled(last);
    assertThat(last.put("key 1", "after"))
        .isEqualTo(Result.ok(new WriteOutcome.Written(NEXT_VERSION, false)));
    cluster.add();
    cluster.add();
    settle();
    assertThat(cluster.node(3).get("key 1"))
        .isEqualTo(Result.ok(new Versioned(NEXT_VERSION, Optional.of(Bytes.utf8("after")))));
    assertThat(cluster.leaders())
        .allMatch(leader -> leader.replica.configuration().voters().size() == 3);
  }

  private static List<Backups.SetAside> setAsideOn(Cluster.Node node) {
    return List.copyOf(node.replication.backups().setAside().values());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void returningNodesSetTheirDataAsideOnlyIfTheRecoveryLacksAWrite(boolean hasMissedWrite) {
    grow(3);
    Cluster.Node last = cluster.node(0);
    cluster.run(Duration.ofSeconds(1));
    if (hasMissedWrite) {
      killForGood(last);
      assertThat(cluster.node(1).put("missed", "value").isOk()).isTrue();
    }
    killForGood(cluster.node(1), cluster.node(2));
    cluster.forgetDecisions();
    if (hasMissedWrite) {
      last.restart();
      cluster.run(Duration.ofSeconds(10));
    }
    recoverAll(last);

    cluster.node(1).restart();
    cluster.node(2).restart();
    cluster.run(Duration.ofSeconds(20));

    settle();
    expectFilled(cluster.node(1));
    assertThat(setAsideOn(cluster.node(1))).hasSize(hasMissedWrite ? 1 : 0);
    assertThat(setAsideOn(cluster.node(2))).hasSize(hasMissedWrite ? 1 : 0);
  }

  @Test
  void theLoserOfTwoRecoveriesSetsItsDataAside() {
    grow(3);
    Cluster.Node first = cluster.node(0);
    Cluster.Node second = cluster.node(1);
    killForGood(second, cluster.node(2));
    recoverAll(first);
    assertThat(first.put("key 1", "first").isOk()).isTrue();
    killForGood(first);
    cluster.forgetDecisions();
    second.restart();
    cluster.run(Duration.ofSeconds(10));
    recoverAll(second);
    assertThat(second.put("key 1", "second").isOk()).isTrue();

    first.restart();
    cluster.run(SETTLING);

    boolean hasFirstWon =
        second
            .get("key 1")
            .equals(Result.ok(new Versioned(NEXT_VERSION, Optional.of(Bytes.utf8("first")))));
    assertThat(setAsideOn(hasFirstWon ? second : first))
        .anyMatch(kept -> kept.range().contains(Id.ofKey("key 1")));
  }

  @Test
  void nodesWithEmptyDisksRejoinAfterRecovery() {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    cluster.node(1).restartWithEmptyDisk();
    cluster.node(2).restartWithEmptyDisk();
    cluster.run(Duration.ofSeconds(2));
    assertThat(cluster.node(0).get("key 1").isOk()).isFalse();

    recoverAll(cluster.node(0));

    settle();
    expectFilled(cluster.node(1));
  }

  @Test
  void dryRunReportsStateAndChangesNothing() {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    Cluster.Node last = cluster.node(0);
    RaftGroup group = last.groups().get(0);

    Recovery look = found(last.recover(group.replica.arc, RecoveryConsent.DRY_RUN));

    assertThat(look.recovered()).isFalse();
    assertThat(look.obstacles()).isEmpty();
    assertThat(look.arc().health().state()).isEqualTo(ArcHealth.State.UNAVAILABLE);
    assertThat(look.members()).hasSize(3);
    assertThat(look.members().stream().filter(each -> each.state().equals("does not respond")))
        .hasSize(2);
    assertThat(last.groups()).contains(group);
    assertThat(last.get("key 1").isOk()).isFalse();
  }

  @Test
  void refusesRecoveryWhileMajorityIsAlive() {
    grow(3);
    killForGood(cluster.node(2));
    Cluster.Node node = cluster.node(0);
    for (RaftGroup group : node.groups()) {
      Recovery refused = found(node.recover(group.replica.arc, RecoveryConsent.LOSE_RECORDS));
      assertThat(refused.recovered()).isFalse();
      assertThat(refused.obstacles()).anyMatch(each -> each.contains("a majority"));
    }
    expectFilled(node);
  }

  @Test
  void refusesRecoveryIfAnotherSurvivorHasNewerLog() {
    Cluster five =
        new Cluster(2, ReplicationConfig.DEFAULT.with(5, ReplicationConfig.Stop.DEFAULT));
    five.grow(5);
    assertThat(five.settles(SETTLING)).as(five::describe).isTrue();
    Cluster.Node behind = five.node(4);
    behind.kill();
    five.run(Duration.ofSeconds(1));
    assertThat(five.node(0).put("key", "late").isOk()).as(five::describe).isTrue();
    for (int i = 0; i <= 3; i++) {
      five.node(i).kill();
    }
    behind.restart();
    five.node(0).restart();
    five.run(Duration.ofSeconds(3));
    long arc = arcOf(five.node(0), "key");

    Recovery refused = found(behind.recover(arc, RecoveryConsent.LOSE_RECORDS));

    assertThat(refused.recovered()).isFalse();
    assertThat(refused.obstacles())
        .anyMatch(each ->
            each.contains(five.node(0).peer.toString()) && each.contains("more up to date"));
    assertThat(found(five.node(0).recover(arc, RecoveryConsent.LOSE_WRITES)).recovered()).isTrue();
    assertThat(five.node(0).get("key"))
        .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("late")))));
    assertThat(behind.get("key"))
        .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("late")))));
  }

  private static long arcOf(Cluster.Node node, String key) {
    return node.groups().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow()
        .replica
        .arc;
  }

  @Test
  void refusesRecoveryFromReplicaRemovedFromGroup() {
    grow(4);
    Cluster.Node behind = cluster.node(1);
    long arc = behind.groups().get(0).replica.arc;
    behind.kill();
    cluster.run(Duration.ofSeconds(15));
    settle();
    behind.restart();

    Result<Recovery> refused = behind.recover(arc, RecoveryConsent.LOSE_RECORDS);

    assertThat(refused.<Boolean>fold(Recovery::recovered, removedMeanwhile -> false)).isFalse();
    cluster.run(Duration.ofSeconds(12));
    settle();
    assertThat(cluster.leaders())
        .allMatch(leader -> RecoveryFence.lineage(leader.replica.generation()) == 0);
    expectFilled(behind);
  }

  @Test
  void newerConfigurationOnAnyNodeBlocksRecovery() {
    grow(1);
    RaftGroup group = cluster.node(0).groups().get(0);
    Peer other = new Peer(Id.ofKey("other"), new Endpoint("10.0.0.9", 9), 9);
    RecoveryMessage.ReplicaInfo newer =
        new RecoveryMessage.ReplicaInfo(
            99,
            Id.ZERO,
            Id.ZERO,
            group.replica.generation() + 1,
            1,
            1,
            1,
            true,
            new ArcMeta.Age(group.replica.generation() + 1, 1),
            Integrity.INTACT,
            false);

    Recovery found =
        new RecoverySurvey(group, List.of(new RecoverySurvey.Response(other, List.of(newer))))
            .result();

    assertThat(found.obstacles())
        .anyMatch(
            each -> each.contains("newer list of the members") && each.contains(other.toString()));
  }

  /** Old copies of disks may continue one half of an arc, while the other has only this replica. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recoversTheRestOfAnArcWhoseMiddleHasContinuedElsewhere(boolean isNewLineage) {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    cluster.node(1).restartWithEmptyDisk();
    cluster.run(Duration.ofSeconds(2));
    Cluster.Node last = cluster.node(0);
    Replica own =
        last.groups().stream()
            .map(group -> group.replica)
            .max(Comparator.comparingInt(replica -> keysIn(replica.range()).size()))
            .orElseThrow();
    List<String> keys = keysIn(own.range());
    Arc middle = new Arc(Id.ofKey(keys.get(2)), Id.ofKey(keys.get(4)));
    answerSurveysWithArc(last, middle, RecoveryFence.lastOfLineage(0) + (isNewLineage ? 1 : 0));

    Recovery recovery = found(last.recover(own.arc, RecoveryConsent.LOSE_WRITES));

    assertThat(recovery.recovered()).isTrue();
    assertThat(recovery.continued()).containsExactly(middle);
    assertThat(keys.stream().filter(key -> !middle.contains(Id.ofKey(key))))
        .hasSizeGreaterThan(2)
        .allMatch(key -> Outcomes.valueOf(last.get(key)).value().isPresent());
    assertThat(last.groups()).noneMatch(group -> group.replica.range().overlaps(middle));
    assertThat(last.replication.backups().setAside().values())
        .singleElement()
        .isEqualTo(new Backups.SetAside(middle, false));
  }

  @Test
  void setsAsideAReplicaWhoseWholeRangeHasContinuedInAnotherLineage() {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    cluster.node(1).restartWithEmptyDisk();
    cluster.run(Duration.ofSeconds(2));
    Cluster.Node last = cluster.node(0);
    long arc = arcOf(last, "key 1");
    Arc range = last.replication.groups.byArc().get(arc).replica.range();
    answerSurveysWithArc(last, range, RecoveryFence.lastOfLineage(0) + 1);

    Recovery recovery = found(last.recover(arc, RecoveryConsent.LOSE_WRITES));
    cluster.run(Duration.ofSeconds(1));

    assertThat(recovery.continued()).containsExactly(range);
    assertThat(last.groups()).noneMatch(group -> group.replica.range().overlaps(range));
    assertThat(last.replication.backups().setAside().values())
        .containsExactly(new Backups.SetAside(range, false));
  }

  private static List<String> keysIn(Arc range) {
    return IntStream.range(0, RECORDS)
        .mapToObj(i -> "key " + i)
        .filter(key -> range.contains(Id.ofKey(key)))
        .sorted(Comparator.comparing(key -> Id.ofKey(key).minus(range.from())))
        .toList();
  }

  private void answerSurveysWithArc(Cluster.Node asker, Arc range, long generation) {
    RecoveryMessage.ReplicaInfo later =
        new RecoveryMessage.ReplicaInfo(
            99,
            range.from(),
            range.to(),
            generation,
            generation,
            1,
            1,
            true,
            new ArcMeta.Age(generation, 1),
            Integrity.INTACT,
            false);
    cluster.lost =
        message -> {
          if (message instanceof RecoveryMessage.Survey survey) {
            RecoveryMessage reply =
                new RecoveryMessage.SurveyReply(
                    survey.arc(),
                    survey.generation(),
                    survey.term(),
                    survey.number(),
                    List.of(later));
            asker.later(
                Duration.ZERO, () -> asker.replication.received(cluster.node(1).peer, reply));
          }
          return message instanceof RecoveryMessage.Survey;
        };
  }

  /** The intact voter may still count a third, and then needs two intact votes. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void pairWithOneIntactVoterIsAMajorityOnlyIfThatKnowsOfThePair(int missedChanges) {
    grow(2);
    RaftGroup group = cluster.node(0).groups().get(0);
    Replica own = group.replica;
    own.diverged();
    long generation = own.generation() - missedChanges;
    RecoveryMessage.ReplicaInfo intact =
        new RecoveryMessage.ReplicaInfo(
            own.arc,
            own.range().from(),
            own.range().to(),
            generation,
            own.term(),
            own.log.last(),
            own.log.lastTerm(),
            true,
            new ArcMeta.Age(generation, own.log.last()),
            Integrity.INTACT,
            false);
    RecoverySurvey.Response answer =
        new RecoverySurvey.Response(cluster.node(1).peer, List.of(intact));

    assertThat(new RecoverySurvey(group, List.of(answer)).result().obstacles())
        .hasSize(1 - missedChanges);
  }

  /** A learner hears nothing of the voters, but may have the best replica. */
  @Test
  void votersThatReportDamageAreNoAvailableMajority() {
    grow(3);
    RaftGroup group = cluster.node(0).groups().get(0);
    Replica own = group.replica;
    RecoveryMessage.ReplicaInfo damaged =
        new RecoveryMessage.ReplicaInfo(
            own.arc,
            own.range().from(),
            own.range().to(),
            own.generation(),
            own.term(),
            1,
            1,
            true,
            new ArcMeta.Age(own.generation(), 1),
            Integrity.DAMAGED,
            false);
    List<RecoverySurvey.Response> answers =
        Stream.of(1, 2)
            .map(other -> new RecoverySurvey.Response(cluster.node(other).peer, List.of(damaged)))
            .toList();

    assertThat(new RecoverySurvey(group, answers).result().obstacles()).isEmpty();
  }

  @Test
  void recoveryFromIncompleteReplicaNeedsConsentToLoseRecords() {
    Cluster small = new Cluster(3, ReplicationConfig.DEFAULT.withLog(20, 100_000));
    small.grow(3);
    assertThat(small.settles(SETTLING)).isTrue();
    Cluster.Node last = small.node(2);
    last.kill();
    small.run(Duration.ofSeconds(1));
    for (int i = 0; i < 150; i++) {
      assertThat(small.node(0).put("key " + i, "v".repeat(20_000)).isOk()).isTrue();
    }
    last.restart();
    Optional<RaftGroup> filling = Optional.empty();
    for (int i = 0; i < 5_000 && filling.isEmpty(); i++) {
      small.run(Duration.ofMillis(1));
      filling = last.groups().stream().filter(group -> group.replica.isInstalling()).findFirst();
    }
    long arc = filling.orElseThrow().replica.arc;
    small.node(0).kill();
    small.node(1).kill();
    small.run(Duration.ofSeconds(2));

    Recovery refused = found(last.recover(arc, RecoveryConsent.LOSE_WRITES));
    assertThat(refused.complete()).isFalse();
    assertThat(refused.recovered()).isFalse();
    assertThat(found(last.recover(arc, RecoveryConsent.LOSE_RECORDS)).recovered()).isTrue();

    String key =
        IntStream.range(0, 150)
            .mapToObj(i -> "key " + i)
            .filter(each -> arcOf(last, each) == arc)
            .findFirst()
            .orElseThrow();
    assertThat(last.put(key, "after").isOk()).as(small::describe).isTrue();
    assertThat(last.get(key).isOk()).isTrue();
  }

  @Test
  void returningOldMajorityAdoptsRecoveredState() {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    recoverAll(cluster.node(0));
    assertThat(cluster.node(0).put("key 1", "after").isOk()).isTrue();

    cluster.node(1).restart();
    cluster.node(2).restart();
    cluster.run(Duration.ofSeconds(15));

    settle();
    for (Cluster.Node node : cluster.live()) {
      assertThat(node.get("key 1"))
          .isEqualTo(Result.ok(new Versioned(NEXT_VERSION, Optional.of(Bytes.utf8("after")))));
    }
    assertThat(cluster.leaders())
        .allMatch(leader -> RecoveryFence.lineage(leader.replica.generation()) > 0);
  }

  @Test
  void returningOldMajorityAdoptsRecoveredArcThatHasSinceSplit() {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    recoverAll(cluster.node(0));
    for (int i = 0; i < 4; i++) {
      cluster.add();
    }
    settle();
    assertThat(cluster.leaders())
        .as("arcs with a split of their own lineage")
        .anyMatch(leader ->
            leader.replica.splits.all().stream()
                .anyMatch(split -> RecoveryFence.lineage(split.half().generation()) > 0));

    cluster.node(1).restart();
    cluster.node(2).restart();
    cluster.run(Duration.ofSeconds(15));

    settle();
    cluster.live().forEach(this::expectFilled);
  }

  @Test
  void partitionedOldMajorityDiscardsItsWritesAfterRecovery() {
    grow(3);
    List<Cluster.Node> alone = List.of(cluster.node(0));
    cluster.partition(alone);
    cluster.run(Duration.ofSeconds(6));
    assertThat(cluster.node(1).put("key 2", "of the old ones").isOk()).isTrue();
    recoverAll(cluster.node(0));
    assertThat(cluster.node(0).put("key 1", "after").isOk()).isTrue();

    cluster.heal();
    cluster.run(Duration.ofSeconds(20));

    settle();
    for (Cluster.Node node : cluster.live()) {
      assertThat(node.get("key 1"))
          .isEqualTo(Result.ok(new Versioned(NEXT_VERSION, Optional.of(Bytes.utf8("after")))));
      assertThat(node.get("key 2"))
          .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("value 2")))));
    }
  }

  @Test
  void independentlyRecoveredGroupsConvergeAfterPartitionHeals() {
    grow(3);
    List<Cluster.Node> alone = List.of(cluster.node(0));
    cluster.partition(alone);
    cluster.node(2).kill();
    cluster.run(Duration.ofSeconds(6));
    recoverAll(cluster.node(0));
    recoverAll(cluster.node(1));

    cluster.heal();
    cluster.node(2).restart();
    cluster.run(Duration.ofSeconds(20));

    settle();
    expectFilled(cluster.node(2));
  }

  @Test
  void recoverySurvivesRestart() {
    grow(3);
    killForGood(cluster.node(1), cluster.node(2));
    recoverAll(cluster.node(0));
    cluster.node(0).kill();
    cluster.node(0).restart();
    cluster.run(Duration.ofSeconds(2));
    expectFilled(cluster.node(0));
  }

  @Test
  void aNodeWithoutAReplicaCannotRecover() {
    grow(1);
    assertThat(
            cluster
                .node(0)
                .recover(77, RecoveryConsent.LOSE_RECORDS)
                .<Failure.Kind>fold(ok -> null, Failure::kind))
        .isEqualTo(Failure.Kind.INVALID);
  }
}
