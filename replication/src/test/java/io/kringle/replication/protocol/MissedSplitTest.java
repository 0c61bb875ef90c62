package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member learns of a split that it has missed, but gets no snapshot of the other half. */
class MissedSplitTest {
  private final Operator ring =
      Operator.ofRing(
          3, ReplicationConfig.DEFAULT.withLog(4, 100_000).withMergeAfter(Duration.ZERO));
  private final Cluster cluster = ring.cluster();
  private final Cluster.Node late = cluster.node(2);

  private RaftGroup half;
  private List<String> keysOfHalf;

  @BeforeEach
  void missSplit() {
    List<String> keys = ring.fill(100);
    ring.settle();
    List<Long> arcs = late.groups().stream().map(group -> group.replica.arc).toList();
    late.kill();
    cluster.add();
    cluster.run(Duration.ofSeconds(3));
    ring.fill(100);
    cluster.lost =
        message -> message instanceof SnapshotMessage snapshot && !arcs.contains(snapshot.arc());
    late.restart();
    cluster.run(Duration.ofSeconds(2));
    half =
        late.groups().stream()
            .filter(group -> !arcs.contains(group.replica.arc))
            .findFirst()
            .orElseThrow();
    keysOfHalf = keys.stream().filter(key -> half.replica.range().contains(Id.ofKey(key))).toList();
    assertThat(half.replica.isInstalling()).isTrue();
    assertThat(keysOfHalf).isNotEmpty();
  }

  @Test
  void operatorRecoversTheHalfFromTheRecordsOfBeforeTheSplit() {
    cluster.live().stream().filter(node -> !node.equals(late)).forEach(Cluster.Node::kill);
    cluster.run(UnavailableArc.MAX_ELECTION_TIME.multipliedBy(2));
    assertThat(late.replication.unavailableArcs())
        .anyMatch(arc -> arc.number() == half.replica.arc && arc.isBlocked());

    Recovery recovery =
        Outcomes.valueOf(late.recover(half.replica.arc, RecoveryConsent.LOSE_RECORDS));

    assertThat(recovery.recovered()).isTrue();
    assertThat(keysOfHalf).allMatch(key -> ring.get(key).value().isPresent());
  }

  @Test
  void snapshotReplacesThoseRecords() {
    keysOfHalf.forEach(key -> Outcomes.valueOf(ring.node().delete(key)));

    cluster.lost = message -> false;
    ring.settle();

    assertThat(cluster.replicasAgree()).as(cluster::describe).isTrue();
  }
}
