package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.common.Bytes;
import io.kringle.replication.Integrity;
import io.kringle.replication.Recovery;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.Versioned;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members, of which any number lose writes: in a power failure, by damage, or silently. */
class ReinstatementTest {
  private static final Duration WHILE = Duration.ofSeconds(20);
  private static final List<String> KEYS =
      IntStream.range(0, 12).mapToObj(i -> "key " + i).toList();

  private final Cluster cluster = new Cluster(7);
  private Cluster.Node a;
  private Cluster.Node b;
  private Cluster.Node c;
  private Disk foundersCopy;

  @BeforeEach
  void grow() {
    a = cluster.add();
    cluster.run(Duration.ofSeconds(1));
    foundersCopy = a.disk.copy();
    cluster.grow(3);
    b = cluster.node(1);
    c = cluster.node(2);
    settle();
    write("base");
  }

  private void settle() {
    assertThat(cluster.run(this::areAllIntact, Duration.ofSeconds(60)))
        .as(cluster::describe)
        .isTrue();
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
  }

  private boolean areAllIntact() {
    return cluster.live().stream().allMatch(node -> node.replication.diskProblem().isEmpty());
  }

  private void write(String value) {
    for (String key : KEYS) {
      assertThat(a.put(key, value).isOk()).as(cluster::describe).isTrue();
    }
    cluster.run(Duration.ofSeconds(1));
  }

  private Versioned read(String key) {
    return a.get(key)
        .fold(
            value -> value,
            failure -> {
              throw new AssertionError(failure + cluster.describe());
            });
  }

  private void assertAllHave(String value) {
    assertThat(KEYS).allSatisfy(key -> assertThat(read(key).value()).contains(Bytes.utf8(value)));
    assertThat(cluster.replicasAgree()).as(cluster::describe).isTrue();
  }

  private List<Integer> recoveries() {
    return a.groups().stream().map(group -> group.replica.recoveries()).toList();
  }

  /** Kills nodes, and takes from their disks what the task has written. */
  private void lose(Integrity reported, Runnable writes, Cluster.Node... nodes) {
    Map<Cluster.Node, Disk> copies =
        List.of(nodes).stream()
            .collect(Collectors.toMap(Function.identity(), node -> node.disk.copy()));
    writes.run();
    for (Cluster.Node node : nodes) {
      node.kill();
      node.disk = copies.get(node).reporting(reported);
    }
    cluster.forgetDecisions();
  }

  @ParameterizedTest
  @EnumSource(names = {"TRUNCATED", "DAMAGED"})
  void minorityCatchesUpWithoutSnapshotOrEvent(Integrity loss) {
    lose(loss, () -> write("latest"), b);
    long snapshots = a.replication.stats().snapshots() + c.replication.stats().snapshots();

    b.restart();
    settle();

    assertAllHave("latest");
    assertThat(recoveries()).containsOnly(0);
    assertThat(a.replication.stats().snapshots() + c.replication.stats().snapshots())
        .isEqualTo(snapshots);
  }

  @Test
  void nodeThatKnowsOfItsLossFormsNoMajorityWithOneThatLags() {
    c.kill();
    write("base");
    lose(Integrity.TRUNCATED, () -> write("latest"), a);
    b.kill();

    a.restart();
    c.restart();
    cluster.run(WHILE);
    assertThat(cluster.leaders()).isEmpty();

    b.restart();
    settle();
    assertAllHave("latest");
    assertThat(recoveries()).containsOnly(0);
  }

  @Test
  void majorityWaitsForAllAndResumesFromTheBestLog() {
    lose(Integrity.TRUNCATED, () -> write("latest"), a, b);
    c.kill();

    a.restart();
    b.restart();
    cluster.run(WHILE);
    assertThat(cluster.leaders()).isEmpty();

    c.restart();
    settle();
    assertAllHave("latest");
    assertThat(recoveries()).containsOnly(1);
  }

  @Test
  void leaderThatSurvivesBothFollowersResumes() {
    lose(Integrity.TRUNCATED, () -> write("latest"), b, c);

    cluster.restartAll();
    settle();

    assertAllHave("latest");
  }

  @Test
  void restoredRingResumesBelowTheNumbersOfTheNextRestore() {
    Operator ring = Operator.ofRing(3);
    RestorePlan plan = planOfNow(ring);
    Outcomes.valueOf(ring.begin(plan));
    Outcomes.valueOf(ring.finish(plan));
    ring.cluster().run(WHILE);
    List<Cluster.Node> nodes = ring.cluster().live();
    List<Disk> copies = nodes.stream().map(node -> node.disk.copy()).toList();
    long lost = put(ring);
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).kill();
      nodes.get(i).disk = copies.get(i).reporting(Integrity.TRUNCATED);
    }
    ring.cluster().forgetDecisions();

    ring.cluster().restartAll();
    ring.cluster().run(WHILE.multipliedBy(3));

    assertThat(put(ring)).isStrictlyBetween(lost, planOfNow(ring).versionBase());
  }

  private static RestorePlan planOfNow(Operator ring) {
    Instant now = Instant.ofEpochMilli(ring.node().world.wallClock());
    return RestorePlan.at(now, now, Operator.PLAN);
  }

  private static long put(Operator ring) {
    return ((WriteOutcome.Written) Outcomes.valueOf(ring.node().put("key", "value"))).version();
  }

  @Test
  void versionsJumpWhenAllHaveLostTheSameWrites() {
    long[] lost = {0};
    Runnable writes =
        () -> {
          write("lost");
          write("lost");
          lost[0] = read(KEYS.get(0)).version();
        };
    lose(Integrity.TRUNCATED, writes, a, b, c);

    cluster.restartAll();
    settle();
    assertAllHave("base");
    write("later");

    assertThat(read(KEYS.get(0)).version()).isGreaterThan(lost[0]);
    assertThat(a.groups()).allMatch(group -> group.replica.configuration().voters().size() == 3);
  }

  /** With a majority of two, the third has acknowledged the lost writes too. */
  @ParameterizedTest(
      name = "{0} lying disks, of which the first is that of node {1}, and node {2} knows")
  @CsvSource({"1,0,1", "1,0,2", "1,1,0", "1,1,2", "1,2,0", "1,2,1", "2,0,1", "2,0,2", "2,1,0"})
  void replicaWithLostWritesIsRebuiltAndLaterWritesSurvive(int liars, int liar, int witness) {
    a = cluster.node(liar);
    b = cluster.node(3 - liar - witness);
    c = cluster.node(witness);
    Runnable writes =
        () -> {
          // The lost log is longer than the one that replaces it.
          IntStream.range(0, 8).forEach(any -> write("lost"));
          assertThat(a.put("only lost", "lost").isOk()).isTrue();
          cluster.run(Duration.ofSeconds(1));
        };
    if (liars == 1) {
      b.kill();
      write("base");
      lose(Integrity.INTACT, writes, a);
      cluster.partition(List.of(c));
    } else {
      lose(Integrity.INTACT, writes, a, b);
      c.kill();
    }
    a.restart();
    b.restart();
    cluster.run(Duration.ofSeconds(5));
    write("later");

    cluster.heal();
    cluster.restartAll();
    cluster.run(WHILE);
    settle();

    assertAllHave("later");
    assertThat(read("only lost").value()).isEqualTo(Optional.empty());
    assertThat(recoveries()).contains(1);
  }

  @ParameterizedTest(name = "cut off: {0}")
  @ValueSource(booleans = {false, true})
  void copyFromWhenTheFounderWasAloneDoesNotReplaceTheRing(boolean isCutOff) {
    a.kill();
    a.disk = foundersCopy.reporting(Integrity.TRUNCATED);
    cluster.forgetDecisions();
    if (isCutOff) {
      cluster.partition(List.of(a));
    }
    a.restart();
    cluster.run(WHILE);
    cluster.heal();
    cluster.run(WHILE);
    settle();

    assertAllHave("base");
  }

  @Test
  void operatorRecoversAnArcWhoseResumptionCannotCommit() {
    lose(Integrity.TRUNCATED, () -> write("latest"), b, c);
    cluster.lost = LogMessage.Append.class::isInstance;
    cluster.restartAll();
    cluster.run(WHILE);
    b.kill();
    c.kill();
    cluster.lost = message -> false;
    cluster.run(WHILE);

    for (RaftGroup group : a.groups()) {
      assertThat(group.replica.log.entry(group.replica.log.last()))
          .isInstanceOf(Entry.Resume.class);
      assertThat(a.recover(group.replica.arc, RecoveryConsent.LOSE_WRITES))
          .matches(result -> result.fold(Recovery::recovered, failure -> false));
    }

    assertAllHave("latest");
    // Above the resumption, which the others might have applied.
    assertThat(recoveries()).containsOnly(2);
  }

  @Test
  void leaderlessPairWithADamagedVoterAsksForAnOperator() {
    Cluster pair = new Cluster(7);
    pair.grow(2);
    assertThat(pair.settles(Duration.ofSeconds(60))).isTrue();
    Cluster.Node damaged = pair.node(0);
    pair.node(1).kill();
    damaged.kill();
    damaged.disk = damaged.disk.copy().reporting(Integrity.DAMAGED);

    damaged.restart();
    pair.run(WHILE);

    assertThat(damaged.replication.unavailableArcs())
        .isNotEmpty()
        .allMatch(UnavailableArc::isBlocked);
  }

  @Test
  void damagedMajorityKeepsItsDataUntilAnOperatorRecovers() {
    lose(Integrity.DAMAGED, () -> write("latest"), b, c);
    cluster.restartAll();
    cluster.run(WHILE);

    assertThat(a.replication.unavailableArcs()).hasSize(3).allMatch(UnavailableArc::isBlocked);
    assertThat(b.disk.records()).isEqualTo(KEYS.size());
    for (RaftGroup group : a.groups()) {
      assertThat(a.recover(group.replica.arc, RecoveryConsent.LOSE_WRITES))
          .matches(result -> result.fold(Recovery::recovered, failure -> false));
    }
    settle();
    assertAllHave("latest");
  }
}
