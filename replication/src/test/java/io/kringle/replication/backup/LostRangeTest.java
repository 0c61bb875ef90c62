package io.kringle.replication.backup;

import static io.kringle.replication.protocol.Outcomes.failureOf;
import static io.kringle.replication.protocol.Outcomes.kindOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Backups;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.stored.UnreadableRanges;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A range whose only replica is lost is declared empty, and the replica may still return. */
final class LostRangeTest {
  private final Operator ring =
      Operator.ofRing(3, ReplicationConfig.DEFAULT.with(1, ReplicationConfig.Stop.DEFAULT));
  private final Cluster cluster = ring.cluster();
  private final Cluster.Node lost = cluster.node(2);
  private final Arc range = lost.groups().get(0).replica.range();
  private final List<String> keys =
      ring.fill(30).stream().filter(key -> range.contains(Id.ofKey(key))).toList();

  private Result<Arc> declareEmpty() {
    List<ArcStatus> others =
        cluster.live().stream()
            .flatMap(node -> node.replication.records().arcs().stream())
            .toList();
    return ring.node().call(done -> ring.backups().declareEmpty(range, others, done));
  }

  private void loseAndDeclareEmpty() {
    lost.kill();
    cluster.run(Duration.ofSeconds(3));
    assertThat(declareEmpty()).isEqualTo(Result.ok(range));
    cluster.forgetDecisions();
    cluster.run(Duration.ofSeconds(3));
  }

  /** Returns the number under which the lost node has set its replica aside. */
  private long returnLate() {
    loseAndDeclareEmpty();
    lost.restart();
    cluster.run(Duration.ofSeconds(15));
    Map<Long, Backups.SetAside> aside = lost.replication.backups().setAside();
    assertThat(aside.values()).containsExactly(new Backups.SetAside(range, false));
    return aside.keySet().iterator().next();
  }

  private Result<Page> readAside(long number, Optional<String> cursor) {
    return lost.call(done -> lost.replication.backups().readSetAside(number, cursor, done));
  }

  private Result<Integer> leave() {
    return lost.call(done ->
        lost.replication.handover().leave(true, Duration.ofSeconds(20), Optional::empty, done));
  }

  @Test
  void aRangeWithAReplicaIsNotDeclaredEmpty() {
    assertThat(kindOf(declareEmpty())).isEqualTo(Failure.Kind.REFUSED);

    assertThat(ring.get(keys.get(0)).value()).isPresent();
  }

  @Test
  void theEmptyRangeServesWithVersionsBeyondAllLostOnes() {
    loseAndDeclareEmpty();

    assertThat(ring.get(keys.get(0)).value()).isEmpty();
    Outcomes.valueOf(ring.node().put(keys.get(0), "new"));
    assertThat(ring.get(keys.get(0)).version()).isGreaterThan(128L << 40);
    assertThat(kindOf(declareEmpty())).isEqualTo(Failure.Kind.REFUSED);
  }

  @Test
  void otherArcsRememberTheEpochsOfTheEmptyRange() {
    loseAndDeclareEmpty();

    assertThat(ring.node().replication.records().arcs())
        .anyMatch(status -> !status.arc().overlaps(range))
        .allMatch(status -> status.epochs().recoveries() >= 16);
  }

  @Test
  void aReplicaThatReturnsIsKeptAsAPartialBackupAcrossRestarts() {
    long number = returnLate();
    lost.kill();
    lost.restart();
    cluster.run(Duration.ofSeconds(5));

    List<Page> pages = Operator.follow(cursor -> readAside(number, cursor));

    assertThat(ring.get(keys.get(0)).value()).isEmpty();
    assertThat(Operator.keys(pages)).containsExactlyInAnyOrderElementsOf(keys);
    assertThat(pages).map(Page::first).containsExactly(true, false, true);
    assertThat(pages).map(Page::last).containsExactly(false, true, true);
    assertThat(pages).map(Page::missing).containsExactly(false, false, true);
    assertThat(pages)
        .map(Operator::range)
        .containsExactly(range, range, new Arc(range.to(), range.from()));
    for (String cursor : List.of("0", "4", "x")) {
      assertThat(kindOf(readAside(number, Optional.of(cursor)))).isEqualTo(Failure.Kind.INVALID);
    }
    assertThat(ring.writeAll(Optional.of("key"), pages)).isEqualTo(keys.size());
    assertThat(ring.get(keys.get(0)).value()).contains(Bytes.utf8(keys.get(0)));
  }

  @Test
  void gapsOfACorruptTableAreRememberedWhenTheReplicaIsSetAside() {
    Id unreadable = Id.ofKey(keys.get(0));
    UnreadableRanges gaps = UnreadableRanges.of(List.of(new Arc(unreadable, unreadable.next())));
    ArcStorage storage = lost.groups().get(0).replica.node.storage;
    ArcStorage.Batch batch = storage.batch();
    batch.putMeta(UnreadableRanges.META_KEY, Bytes.of(Cluster.codec().encode(gaps)));
    storage.commit(batch, result -> {});
    cluster.run(Duration.ofMillis(10));
    loseAndDeclareEmpty();

    lost.restart();
    cluster.run(Duration.ofSeconds(15));

    assertThat(lost.replication.backups().setAside().values())
        .as(cluster::describe)
        .containsExactly(new Backups.SetAside(range, true));
  }

  @Test
  void aNodeLeavesOnlyAfterItHasDiscardedWhatItSetAside() {
    long number = returnLate();
    assertThat(failureOf(leave()).message()).contains("has set data aside");

    Outcomes.valueOf(
        lost.<Void>call(done -> lost.replication.backups().discardSetAside(number, done)));
    assertThat(kindOf(readAside(number, Optional.empty()))).isEqualTo(Failure.Kind.INVALID);
    lost.kill();
    lost.restart();
    cluster.run(Duration.ofSeconds(5));
    ring.settle();

    assertThat(lost.replication.backups().setAside()).isEmpty();
    assertThat(leave()).isEqualTo(Result.ok(0));
  }
}
