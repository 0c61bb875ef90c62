package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Integrity;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Arcs that one node leads beside each other become one, whatever happens meanwhile. */
final class MergeTest {
  private static final Duration SETTLING = Duration.ofMinutes(2);
  private static final ReplicationConfig SOON =
      ReplicationConfig.DEFAULT.withMergeAfter(Duration.ofSeconds(1));

  private static void fill(Cluster cluster, int records) {
    for (int i = 0; i < records; i++) {
      cluster.live().get(i % cluster.live().size()).put("key " + i, "value " + i);
    }
  }

  private static void expectFilled(Cluster cluster, int records) {
    for (int i = 0; i < records; i++) {
      assertThat(cluster.live().get((i + 1) % cluster.live().size()).get("key " + i))
          .as(cluster::describe)
          .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("value " + i)))));
    }
  }

  /** Each node leads one arc, and all is where it should be. */
  private static void awaitOneArcEach(Cluster cluster) {
    assertThat(
            cluster.run(
                () -> cluster.leaders().size() == cluster.live().size() && cluster.isSettled(),
                SETTLING))
        .as(cluster::describe)
        .isTrue();
    assertThat(cluster.replicasAgree()).as(cluster::describe).isTrue();
  }

  private static boolean isMerging(Cluster cluster) {
    return cluster.leaders().stream()
        .anyMatch(group -> group.replica.configuration().merging().isPresent());
  }

  private static Cluster aRingThatANodeHasLeft(long seed) {
    Cluster cluster = new Cluster(seed, SOON);
    cluster.grow(5);
    assertThat(cluster.settles(SETTLING)).as(cluster::describe).isTrue();
    fill(cluster, 40);
    cluster.node(2).leave();
    return cluster;
  }

  @Test
  void remainingNodesEndWithOneArcEachAfterLeaves() {
    Cluster cluster = aRingThatANodeHasLeft(1);
    cluster.run(() -> !cluster.node(2).up, SETTLING);
    awaitOneArcEach(cluster);
    expectFilled(cluster, 40);
    cluster.node(4).leave();
    cluster.run(() -> !cluster.node(4).up, SETTLING);
    awaitOneArcEach(cluster);
    expectFilled(cluster, 40);

    cluster.add();
    awaitOneArcEach(cluster);
    expectFilled(cluster, 40);
  }

  /** Each node stays in doubt about the ranges of which it has no replica. */
  @Test
  void reportsNoLossAfterNodesHaveLostPowerOneAtATime() {
    Cluster cluster = new Cluster(1, SOON);
    cluster.grow(6);
    awaitOneArcEach(cluster);
    fill(cluster, 40);
    for (Cluster.Node node : cluster.all()) {
      node.kill();
      node.disk = node.disk.copy().reporting(Integrity.TRUNCATED);
      node.restart();
      cluster.run(Duration.ofSeconds(20));
      assertThat(node.replication.diskProblem()).isEmpty();
    }
    // The followers hear of the merged arc from its candidate, before they hear of the commit.
    cluster.lost =
        message ->
            message instanceof LogMessage.Append append
                && cluster.leaders().stream().noneMatch(it -> it.replica.arc == append.arc());

    cluster.node(2).leave();
    cluster.run(() -> !cluster.node(2).up, SETTLING);
    cluster.run(Duration.ofSeconds(30));

    assertThat(cluster.leaders()).extracting(group -> group.replica.recoveries()).containsOnly(0);
    awaitOneArcEach(cluster);
    expectFilled(cluster, 40);
  }

  /** Merged a minute later, they would interrupt the first load and its compiled code. */
  @Test
  void arcsLeftOverFromFormationMergePromptly() {
    Cluster cluster = new Cluster(1, ReplicationConfig.DEFAULT);
    cluster.grow(3);
    assertThat(cluster.settles(SETTLING)).as(cluster::describe).isTrue();

    cluster.run(Duration.ofSeconds(5));

    assertThat(cluster.leaders()).as(cluster::describe).hasSize(3);
  }

  @Test
  void arcsOfADepartedNodeStaySeparateUntilMergeAfter() {
    Cluster cluster = new Cluster(1, ReplicationConfig.DEFAULT);
    cluster.grow(5);
    awaitOneArcEach(cluster);
    cluster.node(2).leave();
    cluster.run(() -> !cluster.node(2).up, SETTLING);

    cluster.run(ReplicationConfig.DEFAULT.mergeAfter().dividedBy(2));

    assertThat(cluster.leaders()).as(cluster::describe).hasSize(6);
    awaitOneArcEach(cluster);
  }

  /** Each attempt holds back writes for a second, and none succeeds at this distance. */
  @Test
  void mergesThatTimeOutAreRetriedRarely() {
    long oneWay = Duration.ofMillis(350).toNanos();
    Cluster cluster = new Cluster(43, SOON, (from, to) -> oneWay);
    cluster.grow(3);
    cluster.run(Duration.ofMinutes(5));
    assertThat(cluster.leaders()).as(cluster::describe).hasSizeGreaterThan(3);

    int frozenSeconds = 0;
    for (int second = 0; second < 120; second++) {
      cluster.run(Duration.ofSeconds(1));
      frozenSeconds += isMerging(cluster) ? 1 : 0;
    }

    assertThat(frozenSeconds).isLessThan(12);
  }

  /** {@code -Dkringle.test.comings=1000}: so many nodes come, and as many go, in order or not. */
  @Test
  void eachNodeEndsWithOneArcAfterChurn() {
    Cluster cluster = new Cluster(3, SOON.withReplaceAfter(Duration.ofSeconds(1)));
    cluster.grow(5);
    assertThat(cluster.settles(SETTLING)).isTrue();
    fill(cluster, 40);
    for (int i = 0; i < Integer.getInteger("kringle.test.comings", TestSize.of(8, 20)); i++) {
      cluster.add();
      assertThat(cluster.settles(SETTLING)).as(cluster::describe).isTrue();
      Cluster.Node goes = cluster.live().get(cluster.random.nextInt(cluster.live().size()));
      if (cluster.random.nextBoolean()) {
        goes.leave();
        cluster.run(() -> !goes.up, SETTLING);
      } else {
        goes.kill();
        cluster.run(Duration.ofSeconds(2));
      }
      assertThat(cluster.settles(SETTLING)).as(cluster::describe).isTrue();
    }
    awaitOneArcEach(cluster);
    expectFilled(cluster, 40);
  }

  /** On a fast network a majority has decided the merge before a third member would hear of it. */
  @Test
  void mergeRequiresNoSnapshotForExistingMembers() {
    for (long seed = 1; seed <= 4; seed++) {
      Cluster cluster = new Cluster(seed, SOON, (from, to) -> 200_000);
      cluster.grow(5);
      assertThat(cluster.settles(SETTLING)).isTrue();
      fill(cluster, 40);
      List<Long> before = cluster.leaders().stream().map(leader -> leader.replica.arc).toList();
      cluster.node(2).leave();
      cluster.run(() -> !cluster.node(2).up, SETTLING);
      cluster.tap =
          message -> {
            if (message instanceof SnapshotMessage.InstallSnapshot offer) {
              assertThat(before).as("an arc that is filled").contains(offer.arc());
            }
          };
      awaitOneArcEach(cluster);
      expectFilled(cluster, 40);
    }
  }

  /** The leader is the only one that knows, and its old arcs are idle. */
  @Test
  void mergeCompletesWhenFollowersMissDecision() {
    Cluster cluster = aRingThatANodeHasLeft(1);
    cluster.run(() -> !cluster.node(2).up, SETTLING);
    Set<Long> decided = new HashSet<>();
    Codec codec = Cluster.codec();
    cluster.lost =
        message -> {
          if (!(message instanceof LogMessage.Append append)) {
            return false;
          }
          append.entries().stream()
              .map(entry -> codec.decode(entry.array()))
              .filter(Entry.CommitMerge.class::isInstance)
              .forEach(entry -> decided.add(append.arc()));
          return append.entries().isEmpty() && decided.contains(append.arc());
        };
    awaitOneArcEach(cluster);
    assertThat(decided).isNotEmpty();
    expectFilled(cluster, 40);
  }

  /**
   * The leader keeps the left arc, and the next leader of the right one never sees the rollback.
   */
  @Test
  void newLeaderRollsBackMergeWhenRollbackEntryIsLost() {
    Cluster cluster = aRingThatANodeHasLeft(1);
    for (int i = 0; i < 600_000 && !isMerging(cluster); i++) {
      cluster.run(Duration.ofNanos(100_000));
    }
    RaftGroup right =
        cluster.leaders().stream()
            .filter(group -> group.replica.configuration().merging().isPresent())
            .findFirst()
            .orElseThrow();
    long arc = right.replica.arc;
    long term = right.replica.term();
    long prepared = right.replica.log.last();
    cluster.lost =
        message ->
            message instanceof LogMessage.Append append
                && append.arc() == arc
                && append.term() == term
                && append.commit() >= prepared;
    assertThat(cluster.run(() -> right.replica.log.last() > prepared, SETTLING)).isTrue();
    assertThat(right.replica.log.entry(prepared + 1)).isInstanceOf(Entry.RollbackMerge.class);

    cluster.lost =
        cluster.lost.or(message ->
            message instanceof ElectionMessage.RequestVote vote
                && vote.arc() == arc
                && vote.lastTerm() == term
                && vote.lastIndex() > prepared);
    for (Cluster.Node node : cluster.live()) {
      node.groups().stream()
          .filter(group -> group.replica.arc == arc && group != right)
          .forEach(follower -> node.later(Duration.ZERO, follower.election::leaderLost));
    }

    awaitOneArcEach(cluster);
    expectFilled(cluster, 40);
  }

  @Test
  void recoveryOfBothArcsOverrulesAMergeThatTheOthersCommit() {
    Cluster cluster = aRingThatANodeHasLeft(1);
    Predicate<RaftGroup> isLeft =
        group ->
            group.replica.log.last() > group.replica.commit()
                && group.replica.log.entry(group.replica.log.last()) instanceof Entry.CommitMerge;
    assertThat(cluster.run(() -> cluster.leaders().stream().anyMatch(isLeft), SETTLING)).isTrue();
    RaftGroup left = cluster.leaders().stream().filter(isLeft).findFirst().orElseThrow();
    Cluster.Node survivor = cluster.node(left.replica.node.self());
    RaftGroup right = survivor.replication.groups.at(left.replica.range().to()).orElseThrow();
    List<String> keys =
        IntStream.range(0, 40)
            .mapToObj(i -> "key " + i)
            .filter(key ->
                left.replica.range().contains(Id.ofKey(key))
                    || right.replica.range().contains(Id.ofKey(key)))
            .toList();
    cluster.lost = LogMessage.AppendReply.class::isInstance;
    cluster.run(Duration.ofMillis(100));
    List<Cluster.Node> others =
        cluster.live().stream().filter(node -> !node.equals(survivor)).toList();
    others.forEach(Cluster.Node::kill);
    cluster.lost = message -> false;
    cluster.run(Duration.ofSeconds(5));

    for (RaftGroup group : List.of(right, left)) {
      assertThat(
              Outcomes.valueOf(survivor.recover(group.replica.arc, RecoveryConsent.LOSE_WRITES))
                  .recovered())
          .isTrue();
    }

    assertThat(keys)
        .isNotEmpty()
        .allMatch(key -> Outcomes.valueOf(survivor.get(key)).value().isPresent());
    keys.forEach(key -> Outcomes.valueOf(survivor.put(key, "later")));
    cluster.partition(List.of(survivor));
    others.forEach(Cluster.Node::restart);
    cluster.run(Duration.ofSeconds(5));
    assertThat(cluster.leaders())
        .anyMatch(merged -> merged.replica.range().canSplit(right.replica.range().from()));
    cluster.heal();

    assertThat(cluster.settles(SETTLING)).as(cluster::describe).isTrue();
    assertThat(keys)
        .allMatch(key ->
            Outcomes.valueOf(others.get(0).get(key))
                .value()
                .equals(Optional.of(Bytes.utf8("later"))));
  }

  @Test
  void lastNodeEndsWithOneArcCoveringWholeRing() {
    Cluster cluster = new Cluster(2, SOON);
    cluster.grow(3);
    assertThat(cluster.settles(SETTLING)).isTrue();
    fill(cluster, 20);
    for (int node : List.of(0, 1)) {
      cluster.node(node).leave();
      cluster.run(() -> !cluster.node(node).up, SETTLING);
    }
    awaitOneArcEach(cluster);
    assertThat(cluster.leaders().get(0).replica.range().isCircle()).isTrue();
    expectFilled(cluster, 20);
  }

  /** What happens while two arcs are being merged. */
  enum Trouble {
    NONE,
    LEADER_KILLED,
    LEADER_BACK_AT_ONCE,
    LEADER_CUT_OFF,
    MEMBER_KILLED,
    ALL_KILLED;

    void happen(Cluster cluster, Cluster.Node leader) {
      switch (this) {
        case LEADER_KILLED -> leader.kill();
        case LEADER_BACK_AT_ONCE -> {
          leader.kill();
          leader.restart();
        }
        case LEADER_CUT_OFF -> cluster.partition(List.of(leader));
        case MEMBER_KILLED ->
            cluster.live().stream().filter(node -> node != leader).findFirst().orElseThrow().kill();
        case ALL_KILLED -> cluster.live().forEach(Cluster.Node::kill);
        case NONE -> {}
      }
    }
  }

  /**
   * Writes go on all the while, one after the other for each key, so that no version may be missing
   * or come twice. The trouble comes some steps after the merge has begun, one more for each seed.
   * The small size takes every fifth step, and other ones for each trouble.
   */
  @Tag("long")
  @ParameterizedTest
  @EnumSource(Trouble.class)
  void faultsDuringMergeLoseNoWrites(Trouble trouble) {
    int stride = TestSize.of(5, 1);
    int first = List.of(Trouble.values()).indexOf(trouble) % stride;
    for (int steps = first; steps < 16; steps += stride) {
      Cluster cluster = aRingThatANodeHasLeft(100 + steps);
      Counting counting = new Counting(cluster);
      for (int i = 0; i < 60_000 && !isMerging(cluster); i++) {
        cluster.run(Duration.ofMillis(1));
      }
      assertThat(isMerging(cluster)).as(cluster::describe).isTrue();
      assertThat(counting.sum()).isGreaterThan(100);
      RaftGroup merging =
          cluster.leaders().stream()
              .filter(group -> group.replica.configuration().merging().isPresent())
              .findFirst()
              .orElseThrow();
      Cluster.Node leader = cluster.node(merging.replica.node.self());
      cluster.run(Duration.ofNanos(steps * 750_000L));
      trouble.happen(cluster, leader);
      cluster.run(Duration.ofSeconds(3));
      cluster.heal();
      cluster.all().stream()
          .filter(node -> !node.up && node.number != 2)
          .forEach(Cluster.Node::restart);
      cluster.run(Duration.ofSeconds(2));
      counting.end();
      awaitOneArcEach(cluster);
      counting.check(trouble + " after " + steps + " steps");
    }
  }

  /** Counts up under some keys, each time by a write that is tried until it is answered. */
  private static final class Counting {
    private static final int KEYS = 8;

    private final Cluster cluster;
    private final Map<String, Long> written = new HashMap<>();
    private final Map<String, Boolean> isUncertain = new HashMap<>();
    private boolean isOver;

    Counting(Cluster cluster) {
      this.cluster = cluster;
      for (int i = 0; i < KEYS; i++) {
        next("count " + i);
      }
    }

    private void next(String key) {
      List<Cluster.Node> live = new ArrayList<>(cluster.live());
      if (isOver) {
        return;
      }
      if (live.isEmpty()) {
        cluster.schedule(Duration.ofMillis(100), () -> next(key));
        return;
      }
      Cluster.Node node = live.get(Math.floorMod(key.hashCode(), live.size()));
      Cluster.Answer<WriteOutcome> answer =
          node.write(
              new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8("x"))), Cluster.TIMEOUT);
      poll(key, answer, 0);
    }

    private void poll(String key, Cluster.Answer<WriteOutcome> answer, int waited) {
      if (answer.isReachable()) {
        if (answer.get() instanceof Result.Ok<WriteOutcome> ok
            && ok.value() instanceof WriteOutcome.Written done) {
          long before = written.getOrDefault(key, 0L);
          assertThat(done.version()).as(key).isGreaterThan(before);
          if (!isUncertain.getOrDefault(key, false)) {
            assertThat(done.version()).as(key).isEqualTo(before + 1);
          }
          written.put(key, done.version());
          isUncertain.put(key, false);
        } else {
          isUncertain.put(key, true);
        }
        next(key);
      } else if (waited > 7_000) {
        // The node that was asked is dead.
        isUncertain.put(key, true);
        next(key);
      } else {
        cluster.schedule(Duration.ofMillis(10), () -> poll(key, answer, waited + 10));
      }
    }

    long sum() {
      return written.values().stream().mapToLong(each -> each).sum();
    }

    void end() {
      isOver = true;
    }

    void check(String when) {
      assertThat(written).hasSize(KEYS);
      written.forEach((key, version) -> {
        Result<Versioned> found = cluster.live().get(0).get(key);
        assertThat(found).as(when + " " + cluster.describe()).isInstanceOf(Result.Ok.class);
        assertThat(found.fold(Versioned::version, failure -> -1L))
            .as(when + ": " + key)
            .isGreaterThanOrEqualTo(version);
      });
    }
  }
}
