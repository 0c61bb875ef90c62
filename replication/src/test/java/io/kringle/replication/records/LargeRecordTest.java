package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A large value has a row of its own, which only a new value replaces. */
final class LargeRecordTest {
  private static final String LARGE = "v".repeat(300_000);
  private final Cluster cluster = new Cluster(3);

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
  }

  private static <T> T value(Result<T> result) {
    assertThat(result).isInstanceOf(Result.Ok.class);
    return ((Result.Ok<T>) result).value();
  }

  private static Write put(String key, String value) {
    return new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
  }

  private RaftGroup group(String key) {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node leader(String key) {
    return cluster.node(group(key).replica.node.self());
  }

  private WriteOutcome send(Write write) {
    Cluster.Node node = cluster.node(0);
    return value(node.call(done -> node.replication.records().write(write, Cluster.TIMEOUT, done)));
  }

  private int lastEntryBytes() {
    Replica replica = group("k").replica;
    return replica.log.slice(replica.log.last(), 1).get(0).size();
  }

  private Optional<String> read() {
    return value(cluster.node(1).get("k")).value().map(Bytes::toUtf8);
  }

  private int rows() {
    return leader("k").disk.records();
  }

  @Test
  void smallChangesDoNotReplicateTheValueAgain() {
    send(put("k", LARGE));
    assertThat(lastEntryBytes()).isGreaterThan(LARGE.length());

    for (Write write :
        List.of(
            Write.expiry("k", WriteCondition.NONE, Optional.of(Duration.ofHours(1))),
            Write.of("k", new Edit.RaiseFence()).guardedBy(3),
            put("k", "small").with(WriteCondition.ABSENT, Optional.empty()))) {
      send(write);

      assertThat(lastEntryBytes()).as("%s", write).isLessThan(1_000);
      assertThat(read()).contains(LARGE);
    }
  }

  @Test
  void aTransactionReplicatesItsValueOnce() {
    send(put("k", LARGE));

    send(
        put("k", LARGE + "2")
            .with(WriteCondition.NONE, Optional.of(new Edit.Prepare(7, "k", List.of(), false))));
    assertThat(lastEntryBytes()).isBetween(LARGE.length(), LARGE.length() + 1_000);
    for (Edit.Settle.Step step : List.of(Edit.Settle.Step.COMMIT, Edit.Settle.Step.APPLY)) {
      send(Write.of("k", new Edit.Settle(7, step)));
      assertThat(lastEntryBytes()).isLessThan(1_000);
    }

    assertThat(read()).contains(LARGE + "2");
    assertThat(rows()).isEqualTo(2);
  }

  @Test
  void replacedValuesLeaveNoRowBehind() {
    IntStream.range(0, 3)
        .forEach(i -> leader("k").write(put("k", i + "v".repeat(5_000)), Cluster.TIMEOUT));
    cluster.run(Duration.ofSeconds(1));
    assertThat(rows()).isEqualTo(2);

    send(
        put("k", LARGE)
            .with(WriteCondition.NONE, Optional.of(new Edit.Prepare(7, "k", List.of(), false))));
    send(Write.of("k", new Edit.Settle(7, Edit.Settle.Step.ABORT)));
    assertThat(read()).contains("2" + "v".repeat(5_000));
    assertThat(rows()).isEqualTo(2);

    send(put("k", "small"));
    assertThat(rows()).isEqualTo(1);
  }

  @Test
  void aCorruptValueIsRepaired() {
    send(put("k", LARGE));
    cluster.run(Duration.ofSeconds(1));
    Id id = Id.ofKey("k");
    leader("k")
        .disk
        .rot(
            group("k")
                .replica
                .node
                .storage
                .scan(new Arc(id, id.next()), Optional.empty(), Integer.MAX_VALUE)
                .get(1)
                .key());

    assertThat(read()).contains(LARGE);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  /** Removes the row of the value from the leader's replica. */
  private Replica loseValue() {
    send(put("k", LARGE));
    cluster.run(Duration.ofSeconds(2));
    Id id = Id.ofKey("k");
    Replica replica = group("k").replica;
    ArcStorage storage = replica.node.storage;
    ArcStorage.Batch batch = storage.batch();
    batch.removeRecord(
        id, storage.scan(new Arc(id, id.next()), Optional.empty(), Integer.MAX_VALUE).get(1).key());
    storage.commit(batch, result -> {});
    return replica;
  }

  @Test
  void aMissingValueIsRepaired() {
    loseValue();

    assertThat(read()).contains(LARGE);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    assertThat(cluster.replicasAgree()).isTrue();
  }

  @Test
  void aForcedRecoveryRemovesOnlyTheRecordsThatLackTheirValue() {
    String whole =
        IntStream.range(0, 100)
            .mapToObj(i -> "key " + i)
            .filter(key -> group(key).equals(group("k")))
            .findFirst()
            .orElseThrow();
    send(put(whole, LARGE));
    Replica replica = loseValue();
    ArcStorage.Batch batch = replica.node.storage.batch();

    RecordRows.mend(replica.node, replica.range(), batch);
    replica.node.storage.commit(batch, result -> {});

    assertThat(read()).isEmpty();
    assertThat(RecordRows.read(replica, Id.ofKey(whole), whole).orElseThrow().value())
        .contains(Bytes.utf8(LARGE));
  }

  @Test
  void aScanJoinsEachRecordWithItsValueWithinItsLimit() {
    IntStream.range(0, 10).forEach(i -> send(put("key " + i, i + LARGE)));
    cluster.run(Duration.ofSeconds(1));
    ReplicationContext node = group("k").replica.node;
    Map<String, Stored> found = new TreeMap<>();

    List<ArcStorage.StoredRecord> chunk =
        RecordRows.scan(node.codec, node.storage::scan, Arc.CIRCLE, Optional.empty(), 400_000);
    while (!chunk.isEmpty()) {
      assertThat(chunk).hasSize(1);
      found.put(
          chunk.get(0).key(), RecordChecksum.open(node.codec, chunk.get(0).record()).orElseThrow());
      chunk =
          RecordRows.scan(
              node.codec,
              node.storage::scan,
              Arc.CIRCLE,
              Optional.of(ArcStorage.StoredRecord.lastKey(chunk)),
              400_000);
    }

    assertThat(
            found.values().stream().map(row -> ((StoredState) row).value().orElseThrow().toUtf8()))
        .containsExactlyElementsOf(IntStream.range(0, 10).mapToObj(i -> i + LARGE).toList());
  }

  @Test
  void aScanCountsKeysTowardsItsLimit() {
    IntStream.range(0, 100).forEach(i -> send(put(i + "k".repeat(900), "v")));
    send(put("k", LARGE));
    cluster.run(Duration.ofSeconds(1));
    ReplicationContext node = group("k").replica.node;
    Id afterLarge = Id.ofKey("k").next();

    List<ArcStorage.StoredRecord> chunk =
        RecordRows.scan(
            node.codec,
            node.storage::scan,
            new Arc(afterLarge, afterLarge),
            Optional.empty(),
            LARGE.length() + 50_000);

    assertThat(chunk).map(ArcStorage.StoredRecord::key).hasSize(100).doesNotContain("k");
  }

  @Test
  void aScanReadsEachLargeValueOnce() {
    IntStream.range(0, 3).forEach(i -> send(put("key " + i, LARGE)));
    cluster.run(Duration.ofSeconds(1));
    ReplicationContext node = group("k").replica.node;
    List<ArcStorage.StoredRecord> read = new ArrayList<>();
    RecordRows.Source source =
        (arc, after, maxBytes) -> {
          List<ArcStorage.StoredRecord> rows = node.storage.scan(arc, after, maxBytes);
          read.addAll(rows);
          return rows;
        };

    assertThat(RecordRows.scan(node.codec, source, Arc.CIRCLE, Optional.empty(), 1_000_000))
        .hasSize(3);

    assertThat(read).filteredOn(row -> row.record().size() > LARGE.length()).hasSize(3);
  }
}
