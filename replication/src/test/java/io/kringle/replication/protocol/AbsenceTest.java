package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Comparator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member that goes away for a while keeps its place, and is brought up to date by the log. */
final class AbsenceTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static ReplicationConfig config(int logEntries, int logBytes) {
    return ReplicationConfig.DEFAULT
        .withLog(logEntries, logBytes)
        .withStop(new ReplicationConfig.Stop(Duration.ofSeconds(8), Duration.ofMinutes(1)));
  }

  private static Cluster cluster(long seed, int nodes, ReplicationConfig config) {
    Cluster cluster = new Cluster(seed, config);
    cluster.grow(nodes);
    cluster.run(Duration.ofSeconds(40));
    write(cluster, cluster.node(0), 20, "a");
    return cluster;
  }

  private static void write(Cluster cluster, Cluster.Node node, int count, String value) {
    for (int i = 0; i < count; i++) {
      assertThat(node.put("key " + i % 20, value + i).isOk()).as(cluster::describe).isTrue();
    }
  }

  private static long snapshots(Cluster cluster) {
    return cluster.live().stream().mapToLong(node -> node.replication.stats().snapshots()).sum();
  }

  private static void goAway(Cluster cluster, Cluster.Node node) {
    node.stopGracefully();
    assertThat(cluster.run(() -> !node.up, Duration.ofSeconds(9))).isTrue();
  }

  private static Cluster.Node leaderOfMost(Cluster cluster) {
    return cluster.live().stream()
        .max(Comparator.comparingInt(node -> node.replication.stats().leading()))
        .orElseThrow();
  }

  @Test
  void absentMemberCatchesUpFromLogWithoutSnapshot() {
    Cluster cluster = cluster(1, 3, config(16, 1 << 20));
    Cluster.Node away = leaderOfMost(cluster);
    Cluster.Node other = cluster.node((away.number + 1) % 3);
    long before = snapshots(cluster) - away.replication.stats().snapshots();
    goAway(cluster, away);
    assertThat(other.groups()).isNotEmpty();
    write(cluster, other, 400, "b");
    away.restart();
    cluster.run(Duration.ofSeconds(10));

    assertThat(snapshots(cluster)).isEqualTo(before);
    assertThat(away.groups())
        .allMatch(group ->
            group.replica.applied() == group.replica.log.last() && !group.replica.isInstalling());
    other.kill();
    cluster.run(SECOND);
    for (int i = 0; i < 20; i++) {
      assertThat(away.get("key " + i).isOk()).isTrue();
    }
  }

  /** The next leader knows nothing of its log, and must not take it for empty. */
  @Test
  void absentMemberNeedsNoSnapshotAfterLeaderChange() {
    Cluster cluster = cluster(1, 3, config(16, 1 << 20));
    Cluster.Node away = leaderOfMost(cluster);
    goAway(cluster, away);
    Cluster.Node leader = leaderOfMost(cluster);
    leader.kill();
    cluster.run(SECOND);
    leader.restart();
    cluster.run(Duration.ofSeconds(5));
    long before = snapshots(cluster);
    write(cluster, leader, 400, "b");
    away.restart();
    cluster.run(Duration.ofSeconds(10));
    assertThat(snapshots(cluster)).isEqualTo(before);
    assertThat(away.groups())
        .isNotEmpty()
        .allMatch(group -> group.replica.applied() == group.replica.log.last());
  }

  /** A node that starts speaks to its groups first, and on a busy machine joins much later. */
  @ParameterizedTest
  @CsvSource({"2, 1", "20, 1", "20, 15"})
  @Tag("integration")
  void returningMemberIsNotReplacedWhileStillJoiningRing(int awayFor, int joinsAfter) {
    Cluster cluster = cluster(6, 4, config(16, 1 << 20));
    for (Cluster.Node away : cluster.all()) {
      Cluster.Node other = cluster.node((away.number + 1) % 4);
      long before = snapshots(cluster) - away.replication.stats().snapshots();
      goAway(cluster, away);
      write(cluster, other, 100, "b");
      cluster.run(Duration.ofSeconds(awayFor));
      away.joinsAfter = Duration.ofSeconds(joinsAfter);
      away.restart();
      write(cluster, other, 100, "c");
      cluster.run(away.joinsAfter.plusSeconds(10));

      assertThat(cluster.isSettled()).as(cluster::describe).isTrue();
      assertThat(snapshots(cluster)).as("node %d", away.number).isEqualTo(before);
    }
  }

  @Test
  void returningMemberThatNeverJoinsIsReplacedAfterTimeout() {
    Cluster cluster = cluster(7, 4, config(1_000, 1 << 20));
    Cluster.Node away = leaderOfMost(cluster);
    goAway(cluster, away);
    cluster.run(Duration.ofSeconds(20));
    away.joinsAfter = Duration.ofHours(1);
    away.restart();
    cluster.run(Duration.ofSeconds(5));
    away.kill();
    cluster.run(Duration.ofSeconds(30));
    assertThat(cluster.leaders())
        .anyMatch(group -> group.replica.configuration().includes(away.peer));

    cluster.run(Duration.ofSeconds(30));
    assertThat(cluster.isSettled()).as(cluster::describe).isTrue();
  }

  /** The members of the other arcs have heard its word eight seconds before it goes. */
  @Test
  void stopDelayedByOneArcKeepsMembershipInOtherArcs() {
    Cluster cluster = cluster(8, 5, config(1_000, 1 << 20));
    for (Cluster.Node away : cluster.all()) {
      long before = snapshots(cluster) - away.replication.stats().snapshots();
      long held =
          away.groups().stream()
              .filter(group -> !group.replica.isLeader())
              .findFirst()
              .orElseThrow()
              .replica
              .arc;
      cluster.lost =
          message ->
              message instanceof MemberMessage.AwayReply noted
                  && noted.arc() == held
                  && holdsBack(cluster, away, noted);
      away.stopGracefully();
      cluster.run(Duration.ofSeconds(30));
      assertThat(away.up).isFalse();
      assertThat(snapshots(cluster)).as("node %d", away.number).isEqualTo(before);
      away.restart();
      assertThat(cluster.settles(Duration.ofMinutes(1))).isTrue();
    }
  }

  /** Has the node hear that it is still needed, in place of what its leader said. */
  private static boolean holdsBack(
      Cluster cluster, Cluster.Node away, MemberMessage.AwayReply noted) {
    Peer leader =
        cluster.leaders().stream()
            .filter(group -> group.replica.arc == noted.arc())
            .findFirst()
            .orElseThrow()
            .replica
            .node
            .self();
    away.replication.received(
        leader, new MemberMessage.AwayReply(noted.arc(), noted.generation(), noted.term(), false));
    return true;
  }

  @Test
  void absentMemberGetsSnapshotOnceRetainedLogExceedsLimit() {
    Cluster cluster = cluster(2, 3, config(16, 256));
    Cluster.Node away = leaderOfMost(cluster);
    Cluster.Node other = cluster.node((away.number + 1) % 3);
    long before = snapshots(cluster) - away.replication.stats().snapshots();
    goAway(cluster, away);
    write(cluster, other, 400, "b");
    away.restart();
    cluster.run(Duration.ofSeconds(10));

    assertThat(snapshots(cluster)).isGreaterThan(before);
    assertThat(away.groups()).noneMatch(group -> group.replica.isInstalling());
  }

  @Test
  void absentMemberIsReplacedOnlyAfterTimeoutDespiteLeaderChange() {
    Cluster cluster = cluster(3, 5, config(1_000, 1 << 20));
    Cluster.Node away = leaderOfMost(cluster);
    goAway(cluster, away);
    cluster.run(Duration.ofSeconds(5));
    Cluster.Node leader = leaderOfMost(cluster);
    long before = snapshots(cluster) - leader.replication.stats().snapshots();
    leader.kill();
    cluster.run(Duration.ofSeconds(5));
    leader.restart();
    cluster.run(Duration.ofSeconds(35));
    assertThat(snapshots(cluster)).as(cluster::describe).isEqualTo(before);
    assertThat(cluster.live().stream().flatMap(node -> node.groups().stream()))
        .anyMatch(group -> group.replica.configuration().includes(away.peer));

    cluster.run(Duration.ofSeconds(40));
    assertThat(cluster.live().stream().flatMap(node -> node.groups().stream()))
        .as(cluster::describe)
        .noneMatch(group -> group.replica.configuration().includes(away.peer));
  }

  @Test
  void memberStopsEvenIfGroupLosesMajority() {
    Cluster cluster = cluster(4, 3, config(1_000, 1 << 20));
    goAway(cluster, cluster.node(0));
    goAway(cluster, cluster.node(1));
    assertThat(cluster.node(2).put("key", "value").isOk()).isFalse();
    cluster.node(0).restart();
    cluster.run(Duration.ofSeconds(5));
    assertThat(cluster.node(2).put("key", "value").isOk()).isTrue();
  }

  @Test
  void stoppingMemberOfTwoLeavesGroupSoSurvivorCanWrite() {
    Cluster cluster = cluster(5, 2, config(1_000, 1 << 20));
    goAway(cluster, cluster.node(0));
    write(cluster, cluster.node(1), 20, "b");
    cluster.node(0).restart();
    cluster.run(Duration.ofSeconds(20));
    assertThat(cluster.node(0).groups())
        .allMatch(group -> group.replica.configuration().voters().size() == 2);
  }
}
