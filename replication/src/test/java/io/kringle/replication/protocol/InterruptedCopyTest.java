package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.common.Result;
import io.kringle.replication.Backups;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The records that a copy has not replaced yet may be the last ones, and count as such. */
final class InterruptedCopyTest {
  private static final int RECORDS = 300;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final Cluster cluster =
      new Cluster(
          7,
          ReplicationConfig.DEFAULT.withReplaceAfter(Duration.ofHours(1)).withLog(20, 1_000_000));
  private Cluster.Node stale;

  @BeforeEach
  void beginCopies() {
    cluster.grow(3);
    assertThat(cluster.settles(LIMIT)).isTrue();
    writeAll("old");
    assertThat(cluster.settles(LIMIT)).isTrue();
    stale = cluster.node(1);
    stale.kill();
    writeAll("new");
    writeAll("new");
    cluster.lost = SnapshotMessage.Chunk.class::isInstance;
    stale.restart();
    cluster.run(Duration.ofSeconds(10));
    assertThat(stale.groups()).anyMatch(group -> group.replica.isInstalling());
  }

  private void writeAll(String value) {
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.node(0).put("key " + i, value).isOk()).isTrue();
    }
  }

  private Replica copying() {
    return stale.groups().stream()
        .map(group -> group.replica)
        .filter(Replica::isInstalling)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void recoveryPrefersOutdatedRecordsToANewDisk() {
    Cluster.Node added = cluster.add();
    assertThat(cluster.run(() -> !added.groups().isEmpty(), LIMIT)).as(cluster::describe).isTrue();
    long arc = added.groups().get(0).replica.arc;
    cluster.node(0).kill();
    cluster.node(2).kill();
    stale.kill();
    stale.restart();
    cluster.run(Duration.ofSeconds(5));

    Recovery refused = Outcomes.valueOf(added.recover(arc, RecoveryConsent.LOSE_RECORDS));

    assertThat(refused.recovered()).isFalse();
    assertThat(refused.obstacles()).singleElement().asString().contains(stale.peer.toString());
    for (RaftGroup group : stale.groups()) {
      Result<Recovery> result = stale.recover(group.replica.arc, RecoveryConsent.LOSE_RECORDS);
      assertThat(Outcomes.valueOf(result).recovered()).isTrue();
    }
    assertThat(IntStream.range(0, RECORDS).mapToObj(i -> stale.get("key " + i)))
        .allMatch(result -> Outcomes.valueOf(result).value().isPresent());
  }

  @Test
  void removalByAnotherHistorySetsTheOutdatedRecordsAside() {
    Replica replica = copying();

    Removals.tell(cluster, replica, List.of(new TermStart(1, replica.term() + 1)));

    assertThat(stale.replication.backups().setAside().values())
        .singleElement()
        .isEqualTo(new Backups.SetAside(replica.range(), true));
  }

  @Test
  void removalByTheSameHistoryDeletesTheOutdatedRecords() {
    Replica replica = copying();

    Removals.tell(cluster, replica, replica.history().orElseThrow().starts());

    assertThat(stale.replication.backups().setAside()).isEmpty();
  }

  @Test
  void earlierSnapshotOfTheSameHistoryCoversTheOutdatedRecords() {
    Replica replica = copying();
    List<TermStart> terms = replica.history().orElseThrow().starts();
    long earlier = replica.log.base() - 1;

    assertThat(replica.isCoveredBy(earlier, terms)).isTrue();
    assertThat(replica.isCoveredBy(earlier, List.of(new TermStart(1, replica.term() + 1))))
        .isFalse();
    assertThat(replica.isCoveredBy(replica.age().index() - 1, terms)).isFalse();
  }

  /** A leader that has restarted offers what it has applied so far. */
  @Test
  void snapshotFromBeforeTheOutdatedRecordsRestartsTheCopy() {
    Replica replica = copying();
    long index = replica.age().index() - 1;
    List<TermStart> terms = replica.log.termsUpTo(index);
    SnapshotMessage.InstallSnapshot offer =
        new SnapshotMessage.InstallSnapshot(
            replica.arc,
            replica.generation(),
            replica.term(),
            true,
            index,
            TermStart.termAt(index, terms).orElseThrow(),
            terms,
            replica.configuration(),
            List.of(),
            replica.marks(),
            replica.clock.now());
    Peer leader = replica.leader().orElseThrow();
    cluster.partition(List.of(stale));

    stale.later(Duration.ZERO, () -> stale.replication.received(leader, offer));
    cluster.run(Duration.ofSeconds(1));

    assertThat(replica.isAlive()).isTrue();
    assertThat(replica.log.base()).isEqualTo(index);
  }
}
