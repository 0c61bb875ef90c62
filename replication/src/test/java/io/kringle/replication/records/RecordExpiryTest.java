package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.ArcHealthCheck;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.protocol.Cluster;
import io.kringle.ring.Id;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records end: by their own time, and tombstones by theirs. */
final class RecordExpiryTest {
  private static final Duration AGE = Duration.ofSeconds(20);
  private static final ReplicationConfig CONFIG =
      ReplicationConfig.DEFAULT.withTombstoneAge(AGE).withReplaceAfter(Duration.ofHours(1));

  private final Cluster cluster = new Cluster(1, CONFIG);

  private void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
  }

  private Result<WriteOutcome> put(String key, Duration bootId) {
    Write write =
        new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8("v")), Optional.of(bootId));
    Cluster.Answer<WriteOutcome> answer = cluster.node(0).write(write, Cluster.TIMEOUT);
    cluster.run(answer::isReachable, Duration.ofSeconds(10));
    return answer.get();
  }

  private Versioned get(int node, String key) {
    return cluster.node(node).get(key).fold(found -> found, failure -> Versioned.NEVER);
  }

  private Cluster.Node leaderOf(String key) {
    return cluster.live().stream()
        .filter(node ->
            node.groups().stream()
                .anyMatch(group ->
                    group.replica.isLeader() && group.replica.range().contains(Id.ofKey(key))))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void recordExpiresAtEndOfTimeToLive() {
    grow();
    assertThat(put("k", Duration.ofSeconds(10)))
        .isEqualTo(Result.ok(new WriteOutcome.Written(1, true)));
    cluster.run(Duration.ofMillis(9_500));
    assertThat(get(1, "k").value()).isPresent();
    cluster.run(Duration.ofSeconds(1));
    assertThat(get(1, "k")).isEqualTo(new Versioned(2, Optional.empty()));
    assertThat(cluster.node(2).put("k", WriteCondition.ABSENT, "again"))
        .isEqualTo(Result.ok(new WriteOutcome.Written(3, true)));
    cluster.run(Duration.ofSeconds(30));
    assertThat(get(1, "k").value()).as("without a time to live").isPresent();
  }

  @Test
  void onlyAnArcWithADeadlineCheckpointsItsClock() {
    grow();
    // Arcs are still merged after the ring has settled.
    cluster.run(Duration.ofMinutes(3));
    assertThat(entriesWithinAMinute()).isZero();

    put("k", Duration.ofHours(1));
    assertThat(entriesWithinAMinute()).isBetween(14L, 15L);

    assertThat(cluster.node(0).delete("k").isOk()).isTrue();
    cluster.run(AGE.multipliedBy(2));
    assertThat(entriesWithinAMinute()).isZero();
  }

  private long entriesWithinAMinute() {
    LongSupplier entries =
        () -> cluster.leaders().stream().mapToLong(group -> group.replica.log.last()).sum();
    long before = entries.getAsLong();
    cluster.run(Duration.ofMinutes(1));
    return entries.getAsLong() - before;
  }

  private Result<WriteOutcome> put(WriteCondition condition, Optional<String> type) {
    Write write = new Write("k", condition, Optional.of(Bytes.utf8("v")), Optional.empty(), type);
    Cluster.Answer<WriteOutcome> answer = cluster.node(0).write(write, Cluster.TIMEOUT);
    cluster.run(answer::isReachable, Duration.ofSeconds(10));
    return answer.get();
  }

  @Test
  void aContentTypeStaysWithItsValue() {
    grow();
    Optional<String> csv = Optional.of("text/csv");
    assertThat(put(WriteCondition.NONE, csv).isOk()).isTrue();
    Versioned first = new Versioned(1, Optional.of(Bytes.utf8("v")), csv, Optional.empty(), 0);
    assertThat(get(1, "k")).isEqualTo(first);
    assertThat(put(WriteCondition.ABSENT, Optional.of("text/html")))
        .isEqualTo(Result.ok(new WriteOutcome.Conflict(1, true)));
    assertThat(get(2, "k")).as("a conflict changes nothing").isEqualTo(first);

    leaderOf("k").kill();
    cluster.run(Duration.ofSeconds(20));
    Cluster.Node left = cluster.live().get(0);
    assertThat(left.get("k")).as("who takes over knows it").isEqualTo(Result.ok(first));

    assertThat(left.delete("k").isOk()).isTrue();
    assertThat(left.get("k")).isEqualTo(Result.ok(new Versioned(2, Optional.empty())));
    assertThat(left.put("k", "w").isOk()).isTrue();
    assertThat(left.get("k")).isEqualTo(Result.ok(new Versioned(3, Optional.of(Bytes.utf8("w")))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "text/plain\r\nSet-Cookie: a=b", "\u0000", "\u007f"})
  void rejectsContentTypeThatIsInvalidInHttpHeader(String type) {
    assertThatThrownBy(() ->
            new Write(
                "k",
                WriteCondition.NONE,
                Optional.of(Bytes.EMPTY),
                Optional.empty(),
                Optional.of(type)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(MediaType.isValid("x".repeat(255))).isTrue();
    assertThat(MediaType.isValid("x".repeat(256))).isFalse();
  }

  @Test
  void conditionalWriteConflictsWithJustExpiredRecord() {
    grow();
    put("k", Duration.ofSeconds(1));
    cluster.run(Duration.ofMillis(1_010));
    assertThat(cluster.node(1).put("k", WriteCondition.version(1), "late"))
        .isEqualTo(Result.ok(new WriteOutcome.Conflict(2, false)));
  }

  @Test
  void recordExpiresOnTimeAfterLeaderChange() {
    grow();
    put("k", Duration.ofSeconds(10));
    Cluster.Node leader = leaderOf("k");
    cluster.run(Duration.ofSeconds(5));
    leader.kill();
    cluster.run(Duration.ofSeconds(4));
    Cluster.Node other = cluster.live().get(0);
    assertThat(other.get("k").map(Versioned::value))
        .isEqualTo(Result.ok(Optional.of(Bytes.utf8("v"))));
    cluster.run(Duration.ofSeconds(3));
    assertThat(other.get("k")).isEqualTo(Result.ok(new Versioned(2, Optional.empty())));
  }

  @Test
  void recordExpiresAfterFullClusterRestart() {
    grow();
    put("k", Duration.ofSeconds(10));
    cluster.live().forEach(Cluster.Node::kill);
    cluster.restartAll();
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    cluster.run(Duration.ofSeconds(11));
    assertThat(get(0, "k")).isEqualTo(new Versioned(2, Optional.empty()));
  }

  /** It has counted while the others were down; what was written since is to live no less long. */
  @Test
  void clockOfIsolatedNodeDoesNotExpireRecordsEarly() {
    grow();
    put("k", Duration.ofHours(1));
    Cluster.Node alone = leaderOf("k");
    List<Cluster.Node> others =
        cluster.live().stream().filter(node -> !node.equals(alone)).toList();
    others.forEach(Cluster.Node::kill);
    cluster.run(Duration.ofMinutes(2));
    cluster.partition(List.of(alone));
    cluster.restartAll();
    cluster.run(Duration.ofSeconds(20));
    Cluster.Answer<WriteOutcome> answer =
        others
            .get(0)
            .write(
                new Write(
                    "k",
                    WriteCondition.NONE,
                    Optional.of(Bytes.utf8("w")),
                    Optional.of(Duration.ofMinutes(1))),
                Cluster.TIMEOUT);
    cluster.run(answer::isReachable, Duration.ofSeconds(10));
    assertThat(answer.get().isOk()).isTrue();
    cluster.heal();
    assertThat(cluster.settles(Duration.ofSeconds(50))).isTrue();
    assertThat(leaderOf("k")).isEqualTo(alone);
    assertThat(alone.get("k").map(Versioned::value))
        .isEqualTo(Result.ok(Optional.of(Bytes.utf8("w"))));
    cluster.run(Duration.ofMinutes(1));
    assertThat(alone.get("k")).isEqualTo(Result.ok(new Versioned(3, Optional.empty())));
  }

  @Test
  void oldTombstonesAreCollected() {
    grow();
    cluster.node(0).put("k", "v");
    cluster.node(0).delete("k");
    cluster.run(AGE.dividedBy(2));
    assertThat(get(1, "k")).isEqualTo(new Versioned(2, Optional.empty()));
    cluster.run(AGE.multipliedBy(2));
    assertThat(get(1, "k")).isEqualTo(Versioned.NEVER);
    assertThat(
            cluster.leaders().stream()
                .mapToLong(group -> ArcHealthCheck.status(group).records())
                .sum())
        .isZero();
    assertThat(cluster.settles(Duration.ofSeconds(30))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void versionsAreNotReusedAfterTombstoneIsCollected() {
    grow();
    cluster.node(0).put("k", "v");
    cluster.node(0).delete("k");
    cluster.run(AGE.multipliedBy(2));
    assertThat(cluster.node(0).put("k", WriteCondition.version(0), "new"))
        .isEqualTo(Result.ok(new WriteOutcome.Written(3, true)));
    assertThat(cluster.node(0).put("k", WriteCondition.version(1), "old"))
        .isEqualTo(Result.ok(new WriteOutcome.Conflict(3, true)));
  }

  /** Its first try may have been what the tombstone remembered. */
  @Test
  void retryFromBeforeTombstoneCollectionCannotBeDeduplicated() {
    grow();
    cluster.node(0).put("k", "v");
    cluster.node(0).delete("k");
    cluster.run(AGE.multipliedBy(2));
    RaftGroup group =
        cluster.leaders().stream()
            .filter(each -> each.replica.range().contains(Id.ofKey("k")))
            .findFirst()
            .orElseThrow();
    assertThat(group.replica.marks().purgedVersion()).isEqualTo(2);
    StoredState absent = StoredState.absent(group.replica.marks());
    assertThat(absent.mayForget(group.replica.marks().purgedIndex() - 1)).isTrue();
    assertThat(absent.mayForget(group.replica.applied())).isFalse();
  }

  @Test
  void returningMemberDoesNotResurrectDeletedRecord() {
    grow();
    cluster.node(0).put("k", "v");
    Cluster.Node away =
        cluster.live().stream().filter(node -> !node.equals(leaderOf("k"))).findFirst().get();
    away.kill();
    Cluster.Node here = cluster.live().get(0);
    assertThat(here.delete("k")).isInstanceOf(Result.Ok.class);
    cluster.run(AGE.multipliedBy(2));
    away.restart();
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
    assertThat(away.get("k")).isEqualTo(Result.ok(Versioned.NEVER));
  }

  @Test
  void timeToLiveMustBeBetweenOneMillisecondAndHundredYears() {
    grow();
    for (Duration bootId :
        List.of(Duration.ZERO, Duration.ofSeconds(-1), Duration.ofDays(40_000))) {
      assertThat(put("k", bootId).fold(ok -> Failure.Kind.REFUSED, Failure::kind))
          .isEqualTo(Failure.Kind.INVALID);
    }
    assertThat(put("k", Duration.ofMillis(1)).isOk()).isTrue();
  }

  @Test
  void sweepKeepsRecordThatReplacedTombstoneWhileItWasRead() {
    cluster.grow(1);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    Cluster.Node only = cluster.node(0);
    only.put("k", "old");
    only.delete("k");
    only.disk.cache.backgroundTime = AGE.multipliedBy(2);
    cluster.run(AGE);

    assertThat(only.put("k", "new").isOk()).isTrue();
    cluster.run(AGE.multipliedBy(2));

    assertThat(get(0, "k").value()).contains(Bytes.utf8("new"));
  }
}
