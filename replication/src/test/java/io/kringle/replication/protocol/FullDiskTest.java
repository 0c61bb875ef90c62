package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With full disks values are refused; reading, deleting and electing go on. */
final class FullDiskTest {
  private static final Duration TICKS = Duration.ofSeconds(3);
  private final Cluster cluster = new Cluster(2);

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(cluster.node(0).put("k", "before")).isInstanceOf(Result.Ok.class);
  }

  private void level(SpaceLevel level, Cluster.Node... nodes) {
    for (Cluster.Node node : nodes) {
      node.disk.level(level);
    }
    cluster.run(TICKS);
  }

  private Cluster.Node leader() {
    RaftGroup group =
        cluster.leaders().stream()
            .filter(each -> each.replica.range().contains(Id.ofKey("k")))
            .findFirst()
            .orElseThrow();
    return cluster.live().stream()
        .filter(node -> node.peer.equals(group.replica.node.self()))
        .findFirst()
        .orElseThrow();
  }

  private void assertRefused(Result<WriteOutcome> result) {
    assertThat(result.fold(Object::toString, Failure::message))
        .isEqualTo(
            "Write rejected: the replicas of this key have less than 128 MiB free"
                + " (store.reserve).");
    assertThat(result.fold(ok -> Failure.Kind.INVALID, Failure::kind))
        .isEqualTo(Failure.Kind.UNAVAILABLE);
  }

  @Test
  void fullDisksRejectPutsButServeReadsAndDeletes() {
    level(SpaceLevel.LOW, cluster.node(0), cluster.node(1), cluster.node(2));
    assertRefused(cluster.node(1).put("k", "more"));
    assertThat(cluster.node(1).get("k").isOk()).isTrue();
    Cluster.Node leader = leader();
    leader.kill();
    Cluster.Node other = cluster.live().get(0);
    assertThat(other.get("k").fold(Versioned::version, failure -> -1L)).isEqualTo(1);
    assertThat(other.delete("k")).isEqualTo(Result.ok(new WriteOutcome.Written(2, false)));
    assertRefused(other.put("k", "more"));
    leader.restart();
    level(SpaceLevel.OK, cluster.node(0), cluster.node(1), cluster.node(2));
    assertThat(cluster.node(1).put("k", "after"))
        .isEqualTo(Result.ok(new WriteOutcome.Written(3, true)));
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  /** Seed 2715 of the topics gave two messages one number. */
  @Test
  void failedDiskWriteStopsLeaderFromApplyingLaterEntries() {
    Cluster.Node leader = leader();
    Cluster.Answer<WriteOutcome> first = leader.write(value("first"), Cluster.TIMEOUT);
    cluster.run(Duration.ofMillis(2));
    Cluster.Answer<WriteOutcome> second = leader.write(value("second"), Cluster.TIMEOUT);
    cluster.run(Duration.ofMillis(2));
    leader.disk.fail();
    // The others answer to both meanwhile, so that both are committed in one moment.
    cluster.simulation.pause(leader.peer.id(), Duration.ofMillis(500));
    cluster.run(Cluster.TIMEOUT);
    assertThat(first.get()).isEqualTo(Result.ok(new WriteOutcome.Written(2, false)));
    assertThat(second.get()).isEqualTo(Result.ok(new WriteOutcome.Written(3, false)));
    assertThat(leader()).isNotEqualTo(leader);
  }

  private static Write value(String value) {
    return new Write("k", WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
  }

  @Test
  void leaderWithFullDiskTransfersLeadershipUntilSpaceIsFreed() {
    Cluster.Node before = leader();
    level(SpaceLevel.FULL, before);
    assertThat(leader()).isNotEqualTo(before);
    assertThat(cluster.node(1).put("k", "more")).isInstanceOf(Result.Ok.class);
    level(SpaceLevel.OK, before);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    assertThat(leader()).isEqualTo(before);
  }

  @Test
  void aFollowerWithAFullDiskFallsBehindAndCatchesUp() {
    Cluster.Node leader = leader();
    Cluster.Node follower =
        cluster.live().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    level(SpaceLevel.FULL, follower);
    for (int i = 0; i < 100; i++) {
      assertThat(leader.put("k", "value " + i)).isInstanceOf(Result.Ok.class);
    }
    long before = cluster.simulation.messages();
    cluster.run(Duration.ofSeconds(20));
    assertThat(cluster.simulation.messages() - before).as("asked seldom").isLessThan(400);
    assertThat(cluster.replicasAgree()).isFalse();
    level(SpaceLevel.OK, follower);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  /** Its new leader does not know yet how far it is, and the log begins after its first entry. */
  @Test
  void newLeaderKeepsProbingSilentFollowerWithFullDisk() {
    Cluster shortLog = new Cluster(2, ReplicationConfig.DEFAULT.withLog(16, 1_000_000));
    shortLog.grow(3);
    assertThat(shortLog.settles(Duration.ofSeconds(60))).isTrue();
    Cluster.Node full = shortLog.node(2);
    for (int i = 0; i < 40; i++) {
      assertThat(full.put("k" + i, "value")).isInstanceOf(Result.Ok.class);
    }
    full.disk.level(SpaceLevel.FULL);
    shortLog.run(TICKS);
    for (int i = 0; i < 6; i++) {
      assertThat(shortLog.node(0).put("k" + i, "more")).isInstanceOf(Result.Ok.class);
    }
    shortLog.node(0).kill();
    boolean isNoticed =
        shortLog.run(() -> isOfUnknownProgress(shortLog, full), Duration.ofSeconds(30));
    assertThat(isNoticed).isTrue();
    shortLog.partition(List.of(full));
    shortLog.run(TICKS);
    shortLog.heal();
    full.disk.level(SpaceLevel.OK);
    shortLog.restartAll();
    assertThat(shortLog.settles(Duration.ofSeconds(60))).isTrue();
    assertThat(shortLog.replicasAgree()).isTrue();
  }

  private static boolean isOfUnknownProgress(Cluster among, Cluster.Node follower) {
    return among.leaders().stream()
        .filter(group ->
            group.replica.node.self().equals(among.node(1).peer) && group.replica.log.base() > 0)
        .flatMap(group -> group.leadership().orElseThrow().progress(follower.peer).stream())
        .anyMatch(progress -> !progress.hasSpace() && progress.match() == 0);
  }
}
