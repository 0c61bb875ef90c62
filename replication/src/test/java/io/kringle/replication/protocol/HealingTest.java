package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.Versioned;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.UnreadableRanges;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Records that are not what was written are noticed, never told, and mended. */
final class HealingTest {
  private static final Duration AUDITS = Duration.ofSeconds(30);
  private final Cluster cluster =
      new Cluster(
          1, ReplicationConfig.DEFAULT.withAuditEvery(AUDITS).withMergeAfter(Duration.ZERO));

  private void grow(int nodes) {
    cluster.grow(nodes);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    for (int i = 0; i < 50; i++) {
      assertThat(cluster.node(0).put("key " + i, "value " + i)).isInstanceOf(Result.Ok.class);
    }
    assertThat(cluster.settles(Duration.ofSeconds(10))).isTrue();
  }

  private RaftGroup leaderOf(String key) {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node nodeOf(RaftGroup group) {
    return cluster.live().stream()
        .filter(node -> node.peer.equals(group.replica.node.self()))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node followerOf(String key) {
    Cluster.Node leader = nodeOf(leaderOf(key));
    return cluster.live().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
  }

  private void assertMended() {
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
    for (int i = 0; i < 50; i++) {
      assertThat(cluster.node(0).get("key " + i))
          .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("value " + i)))));
    }
  }

  @Test
  void auditRepairsCorruptRecordOnFollower() {
    grow(3);
    followerOf("key 7").disk.rot("key 7");
    assertThat(cluster.replicasAgree()).isFalse();
    cluster.run(AUDITS.multipliedBy(2));
    assertMended();
  }

  @Test
  void auditThatOutlastsItsTimeoutStillRepairs() {
    grow(3);
    followerOf("key 7").disk.rot("key 7");
    for (Cluster.Node node : cluster.live()) {
      node.disk.cache.loadTime = AUDITS.multipliedBy(3);
      node.disk.cache.evict("key 7");
    }
    // Every reading is slow, as that of a large arc is.
    for (int second = 0; second < 600 && !cluster.replicasAgree(); second++) {
      cluster.live().forEach(node -> node.disk.cache.evict("key 7"));
      cluster.run(Duration.ofSeconds(1));
    }
    assertThat(cluster.live()).anyMatch(node -> node.replication.stats().damaged() > 0);
  }

  @Test
  void auditRestoresRecordMissingOnFollower() {
    grow(3);
    followerOf("key 7").disk.forget("key 7");
    cluster.run(AUDITS.multipliedBy(2));
    assertMended();
  }

  @Test
  void auditRestoresRecordMissingOnLeader() {
    grow(3);
    nodeOf(leaderOf("key 7")).disk.forget("key 7");
    cluster.run(AUDITS.multipliedBy(2));
    assertMended();
  }

  @Test
  void readReturnsIntactValueWhenLeaderCopyIsCorrupt() {
    grow(3);
    RaftGroup leader = leaderOf("key 7");
    nodeOf(leader).disk.rot("key 7");
    assertThat(cluster.node(1).get("key 7"))
        .isEqualTo(Result.ok(new Versioned(1, Optional.of(Bytes.utf8("value 7")))));
    assertMended();
    assertThat(leader.replica.node.counters.damaged).isEqualTo(1);
  }

  @Test
  void conditionalWriteSucceedsWhenLeaderCopyIsCorrupt() {
    grow(3);
    nodeOf(leaderOf("key 7")).disk.rot("key 7");
    assertThat(cluster.node(1).put("key 7", WriteCondition.version(1), "value 7"))
        .isEqualTo(Result.ok(new WriteOutcome.Written(2, false)));
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void followerRepairsCorruptRecordFoundWhileApplyingWrite() {
    grow(3);
    followerOf("key 7").disk.rot("key 7");
    assertThat(cluster.node(1).put("key 7", "new")).isInstanceOf(Result.Ok.class);
    for (int i = 0; i < 20; i++) {
      cluster.node(1).put("key " + i, "newer");
    }
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  /** The others have passed the split when it is found, so that nobody has the arc as it was. */
  @Test
  void repairsCorruptRecordThatSplitMovedToAnotherArc() {
    grow(3);
    Cluster.Node away = followerOf("key 7");
    List<Id> splits = splitsOf(cluster.leaders());
    cluster.partition(List.of(away));
    cluster.run(Duration.ofSeconds(6));
    Cluster.Node here =
        cluster.live().stream().filter(node -> !node.equals(away)).findFirst().orElseThrow();
    for (int i = 0; i < 50; i++) {
      assertThat(here.put("key " + i, "value " + i)).isInstanceOf(Result.Ok.class);
    }
    cluster.add();
    cluster.partition(List.of(away));
    cluster.run(Duration.ofSeconds(20));
    List<Id> now = splitsOf(cluster.leaders());
    now.removeAll(splits);
    assertThat(now).isNotEmpty();
    for (int i = 0; i < 50; i++) {
      away.disk.rot("key " + i);
    }
    cluster.heal();
    assertThat(cluster.settles(Duration.ofSeconds(90))).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
    for (int i = 0; i < 50; i++) {
      assertThat(away.get("key " + i))
          .isEqualTo(Result.ok(new Versioned(2, Optional.of(Bytes.utf8("value " + i)))));
    }
  }

  /** Nobody but those who have passed the split can say what differs beyond it. */
  @Test
  void repairsDamagedRangeOnBothSidesOfSplit() {
    grow(3);
    RaftGroup replica = replicaAt(followerOf("key 7"), "key 7");
    Cluster.Node away = nodeOf(replica);
    cluster.partition(List.of(away));
    cluster.run(Duration.ofSeconds(6));
    cluster.add();
    cluster.partition(List.of(away));
    cluster.run(Duration.ofSeconds(20));
    for (int i = 0; i < 50; i++) {
      away.disk.rot("key " + i);
    }
    RaftGroup before = replicaAt(away, "key 7");
    assertThat(before.replica.range()).isNotEqualTo(leaderOf("key 7").replica.range());
    before.replica.damaged(before.replica.range());
    cluster.heal();
    assertThat(cluster.settles(Duration.ofSeconds(90))).as(cluster::describe).isTrue();
    // Audits find the other corrupt records, which took up to 13 rounds with other seeds.
    cluster.run(AUDITS.multipliedBy(15));
    assertMended();
  }

  private static RaftGroup replicaAt(Cluster.Node node, String key) {
    return node.groups().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private static List<Id> splitsOf(List<RaftGroup> leaders) {
    return new ArrayList<>(leaders.stream().map(group -> group.replica.range().from()).toList());
  }

  @Test
  void twoReplicasWithDifferentCorruptRecordsAreBothRepaired() {
    grow(3);
    nodeOf(leaderOf("key 7")).disk.rot("key 7");
    String other = keyBeside("key 7");
    followerOf("key 7").disk.rot(other);
    cluster.run(AUDITS.multipliedBy(3));
    assertMended();
  }

  @Test
  void replicasThatAreAllRepairingSupplyEachOther() {
    grow(3);
    Arc arc = leaderOf("key 7").replica.range();
    List<String> keys =
        IntStream.range(0, 50)
            .mapToObj(i -> "key " + i)
            .filter(key -> arc.contains(Id.ofKey(key)))
            .toList();

    for (Cluster.Node node : cluster.live()) {
      String key = keys.get(node.number);
      node.disk.rot(key);
      node.later(Duration.ZERO, () -> replicaAt(node, key).replica.damaged(Id.ofKey(key)));
    }
    cluster.run(Duration.ofSeconds(5));

    assertMended();
  }

  @Test
  void operatorRecoversWithoutARecordThatIsCorruptEverywhere() {
    grow(3);
    cluster.live().forEach(node -> node.disk.rot("key 7"));
    Cluster.Node node = nodeOf(leaderOf("key 7"));
    String other = keyBeside("key 7");
    assertThat(node.get("key 7").isOk()).isFalse();
    cluster.run(UnavailableArc.MAX_ELECTION_TIME.multipliedBy(2));
    assertThat(node.replication.unavailableArcs())
        .singleElement()
        .matches(UnavailableArc::isBlocked);
    long arc = replicaAt(node, "key 7").replica.arc;

    assertThat(cluster.live()).noneMatch(each -> recovers(each, arc, RecoveryConsent.LOSE_WRITES));
    assertThat(cluster.live()).anyMatch(each -> recovers(each, arc, RecoveryConsent.LOSE_RECORDS));

    assertThat(Outcomes.valueOf(node.get("key 7")).value()).isEmpty();
    assertThat(Outcomes.valueOf(node.get(other)).value()).isPresent();
  }

  @Test
  void replicasFillTheGapsOfCorruptTablesFromEachOther() {
    grow(3);

    for (Cluster.Node node : cluster.live()) {
      // Each node lacks a third of the keys, and so has several gaps in each arc.
      List<String> keys =
          IntStream.range(0, 50)
              .filter(i -> i % 3 == node.number)
              .mapToObj(i -> "key " + i)
              .toList();
      keys.forEach(node.disk::forget);
      List<Arc> gaps = keys.stream().map(Id::ofKey).map(id -> new Arc(id, id.next())).toList();
      ArcStorage storage = node.replication.node.storage;
      ArcStorage.Batch batch = storage.batch();
      batch.putMeta(
          UnreadableRanges.META_KEY, Bytes.of(Cluster.codec().encode(UnreadableRanges.of(gaps))));
      storage.commit(batch, result -> {});
    }
    cluster.run(Duration.ofMillis(10));
    cluster.live().forEach(Cluster.Node::kill);
    cluster.restartAll();
    cluster.run(Duration.ofSeconds(10));

    assertMended();
    assertThat(cluster.live())
        .allMatch(node -> node.replication.node.unreadable.anyIn(Arc.CIRCLE).isEmpty());
    assertThat(cluster.leaders()).allMatch(leader -> leader.replica.recoveries() == 0);
  }

  private static boolean recovers(Cluster.Node node, long arc, RecoveryConsent consent) {
    return node.recover(arc, consent).fold(Recovery::recovered, replaced -> false);
  }

  private String keyBeside(String key) {
    RaftGroup leader = leaderOf(key);
    for (int i = 0; i < 50; i++) {
      String other = "key " + i;
      if (!other.equals(key) && leader.replica.range().contains(Id.ofKey(other))) {
        return other;
      }
    }
    throw new IllegalStateException("no other key in " + leader);
  }

  @Test
  void readFailsWhenOnlyCopyIsCorrupt() {
    grow(1);
    cluster.node(0).disk.rot("key 7");
    assertThat(cluster.node(0).get("key 7").isOk()).isFalse();
  }

  @Test
  void auditOfIdenticalReplicasCostsFewMessages() {
    grow(3);
    cluster.run(Duration.ofSeconds(5));
    long before = cluster.simulation.messages();
    cluster.run(AUDITS.multipliedBy(10));
    long audits = 10L * cluster.leaders().size();
    double each = (cluster.simulation.messages() - before) / (double) audits;
    assertThat(each).as("append, its answer, a digest and the commit for two").isBetween(4.0, 16.0);
    assertThat(cluster.live()).allMatch(node -> node.replication.stats().damaged() == 0);
  }
}
