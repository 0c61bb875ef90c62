package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replicas that have run out of space get it back when data is deleted or expires. */
final class SpaceRecoveryTest {
  private static final int LIMIT = 200 << 10;
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  /** The rate is fixed, because what remains after a recovery depends on how the ring grew. */
  private final Cluster cluster =
      new Cluster(
          2,
          ReplicationConfig.DEFAULT.withTransfer(
              new ReplicationConfig.Transfer(4 << 20, 64 << 10, 16)));

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
  }

  private Result<WriteOutcome> put(String key, int size, Optional<Duration> ttl) {
    Write write =
        new Write(
            key, WriteCondition.NONE, Optional.of(Bytes.of(new byte[size])), ttl, Optional.empty());
    Cluster.Answer<WriteOutcome> answer = cluster.node(0).write(write, Duration.ofSeconds(5));
    assertThat(cluster.run(answer::isReachable, RECOVERY)).isTrue();
    return answer.get();
  }

  /** Writes until a write is rejected, and returns the number of keys written. */
  private int fill(int limit, int size, Optional<Duration> ttl) {
    cluster.live().forEach(node -> node.disk.limit(limit));
    for (int count = 0; count < 1_000; count++) {
      Result<WriteOutcome> result = put("k" + count, size, ttl);
      if (!result.isOk()) {
        assertThat(result.fold(Object::toString, Failure::message))
            .startsWith("Write rejected: ")
            .contains("store.memory-share");
        return count;
      }
    }
    throw new AssertionError("no write was rejected");
  }

  private void delete(int count) {
    for (int i = 0; i < count; i++) {
      assertThat(cluster.node(1).delete("k" + i).isOk()).isTrue();
    }
  }

  private void assertRecovers() {
    cluster.run(RECOVERY);
    assertThat(cluster.live()).noneMatch(node -> node.replication.stats().space().isLow());
    assertThat(put("after", 10, Optional.empty()).isOk()).isTrue();
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void logIsCompactedToFitRecordsAndDeletesFreeSpace() {
    int count = fill(LIMIT, 4 << 10, Optional.empty());
    assertThat(count).isBetween(45, 51);
    assertThat(cluster.node(2).get("k0").isOk()).isTrue();
    delete(count);
    assertRecovers();
  }

  @Test
  void tombstonesOfSmallValuesAreCollectedEarly() {
    int count = fill(8 << 10, 1, Optional.empty());
    delete(count / 2);
    cluster.run(RECOVERY);
    delete(count);
    assertRecovers();
    assertThat(cluster.leaders())
        .flatMap(group ->
            group.replica.node.storage.scan(group.replica.range(), Optional.empty(), LIMIT))
        .extracting(ArcStorage.StoredRecord::key)
        .containsExactly("after");
  }

  @Test
  void expiryFreesSpace() {
    fill(LIMIT, 4 << 10, Optional.of(RECOVERY));
    cluster.run(RECOVERY);
    assertRecovers();
  }

  @Test
  void overwritesNeverExhaustTheSpace() {
    cluster.live().forEach(node -> node.disk.limit(LIMIT));
    for (int i = 0; i < 150; i++) {
      assertThat(put("k", 4 << 10, Optional.empty()).isOk()).isTrue();
    }
  }

  @Test
  void deletesFreeSpaceAfterARestart() {
    int count = fill(LIMIT, 4 << 10, Optional.empty());
    cluster.live().forEach(Cluster.Node::kill);
    cluster.restartAll();
    cluster.run(RECOVERY);
    delete(count);
    assertRecovers();
  }

  @Test
  void aFullFollowerRecoversAlthoughTheDeletesFollowValuesThatItRejects() {
    Cluster.Node small = cluster.node(2);
    small.disk.limit(LIMIT / 4);
    for (int i = 0; i < 60; i++) {
      assertThat(put("k" + i, 4 << 10, Optional.empty()).isOk()).isTrue();
    }
    cluster.run(RECOVERY);
    assertThat(small.replication.stats().space().level()).isEqualTo(SpaceLevel.FULL);
    delete(60);
    assertRecovers();
  }

  /** Stores 20 MB, fills one disk, and deletes a key after a value that this disk rejects. */
  private Cluster.Node blockMemberOfLargeRing() {
    cluster.live().forEach(node -> node.disk.reportSize());
    for (int i = 0; i < 80; i++) {
      assertThat(put("k" + i, 250_000, Optional.empty()).isOk()).isTrue();
    }
    Cluster.Node full = cluster.node(2);
    full.disk.level(SpaceLevel.FULL);
    cluster.run(RECOVERY);
    assertThat(put("k0", 1, Optional.empty()).isOk()).isTrue();
    delete(1);
    return full;
  }

  private boolean dropsRecordsWithin(Cluster.Node node, Duration time) {
    return cluster.run(
        () -> node.groups().stream().anyMatch(group -> group.replica.isInstalling()), time);
  }

  @Test
  void largeReplicaSurvivesAShortLackOfSpace() {
    Cluster.Node full = blockMemberOfLargeRing();
    assertThat(dropsRecordsWithin(full, Duration.ofSeconds(15))).isFalse();

    full.disk.level(SpaceLevel.OK);

    assertThat(dropsRecordsWithin(full, Duration.ofMinutes(10))).isFalse();
    assertRecovers();
  }

  @Test
  void largeReplicaIsReplacedIfItsDiskStaysFull() {
    assertThat(dropsRecordsWithin(blockMemberOfLargeRing(), Duration.ofMinutes(1))).isTrue();
  }

  @Test
  void largeReplicaIsReplacedAtOnceIfTheArcRejectsWrites() {
    Cluster.Node full = blockMemberOfLargeRing();
    cluster.node(1).disk.level(SpaceLevel.LOW);

    assertThat(dropsRecordsWithin(full, Duration.ofSeconds(12))).isTrue();
  }
}
