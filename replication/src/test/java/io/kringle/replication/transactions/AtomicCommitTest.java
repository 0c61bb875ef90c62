package io.kringle.replication.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Transactions;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The keys of a transaction that lie in one arc share a log entry. */
final class AtomicCommitTest {
  private final Cluster cluster = new Cluster(3);

  @BeforeEach
  void grow() {
    cluster.grow(3);
    // The arcs that the joins have left over merge.
    cluster.run(ReplicationConfig.DEFAULT.mergeAfter().multipliedBy(2));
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

  /** Returns keys that lie in the arc of a key, or outside it. */
  private List<String> keys(String key, boolean isNear, int count) {
    Arc arc = group(key).replica.range();
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "key " + i)
        .filter(each -> arc.contains(Id.ofKey(each)) == isNear)
        .limit(count)
        .toList();
  }

  private Transactions transactions() {
    return cluster.node(0).replication.records().transactions();
  }

  private Transactions.Observation observe(String key) {
    return value(
        cluster
            .node(0)
            .call(done -> transactions().read(key, Optional.empty(), Cluster.TIMEOUT, done)));
  }

  private Result<Optional<List<WriteOutcome.Written>>> commit(
      List<Transactions.Observation> reads, List<Write> writes) {
    return cluster
        .node(0)
        .call(done -> transactions().commit(reads, writes, 0, Cluster.TIMEOUT, done));
  }

  private static List<Write> puts(List<String> keys) {
    return keys.stream().map(key -> put(key, "new")).toList();
  }

  private List<Long> versions(List<String> keys) {
    return keys.stream().map(key -> value(cluster.node(1).get(key)).version()).toList();
  }

  private List<Entry.Rows> entriesAfter(long index) {
    Replica replica = group("k").replica;
    return LongStream.rangeClosed(index + 1, replica.log.last())
        .mapToObj(replica.log::entry)
        .filter(Entry.Rows.class::isInstance)
        .map(Entry.Rows.class::cast)
        .toList();
  }

  @Test
  void aTransactionWithinOneArcTakesOneEntryAndNoIntent() {
    List<String> keys = keys("k", true, 10);
    long before = group("k").replica.log.last();

    assertThat(value(commit(List.of(observe("k")), puts(keys))).orElseThrow()).hasSize(10);

    assertThat(entriesAfter(before))
        .singleElement()
        .satisfies(entry ->
            assertThat(entry.rows()).hasSize(10).noneMatch(row -> row.has(RowChange.LOCKED)));
    assertThat(versions(keys)).containsOnly(1L);
  }

  @Test
  void theIntentsInOneArcShareAnEntry() {
    List<String> near = keys("k", true, 5);
    List<String> far = keys("k", false, 5);
    for (List<String> keys :
        List.of(
            Stream.concat(near.stream(), far.stream()).toList(),
            Stream.concat(far.stream(), near.stream()).toList())) {
      long before = group("k").replica.log.last();

      assertThat(value(commit(List.of(), puts(keys)))).isPresent();
      cluster.run(Duration.ofSeconds(1));

      assertThat(entriesAfter(before).get(0).rows())
          .hasSize(5)
          .allMatch(row -> row.has(RowChange.LOCKED));
    }
    assertThat(versions(far)).containsOnly(2L);
  }

  @Test
  void aChangedReadFailsAllWrites() {
    List<String> keys = keys("k", true, 3);
    Transactions.Observation read = observe("k");
    value(cluster.node(1).put("k", "changed"));

    assertThat(value(commit(List.of(read), puts(keys)))).isEmpty();

    assertThat(versions(keys)).containsOnly(0L);
  }

  @Test
  void aFencedKeyFailsAllWrites() {
    List<String> keys = keys("k", true, 2);
    cluster.node(1).write(put(keys.get(1), "old").guardedBy(7), Cluster.TIMEOUT);
    cluster.run(Duration.ofSeconds(1));

    Result<?> fenced =
        commit(List.of(), puts(keys).stream().map(write -> write.guardedBy(6)).toList());

    assertThat(fenced.<Failure.Kind>fold(value -> null, Failure::kind))
        .isEqualTo(Failure.Kind.FENCED);
    assertThat(versions(keys)).containsExactly(0L, 1L);
    assertThat(
            value(commit(List.of(), puts(keys).stream().map(write -> write.guardedBy(8)).toList())))
        .isPresent();
  }

  @Test
  void aRepeatedRequestHasTheResultOfTheFirst() {
    List<String> keys = keys("k", true, 2);
    Id id = Id.ofKey(keys.get(0));
    List<Write> other =
        List.of(put(keys.get(1), "new").with(WriteCondition.version(1), Optional.empty()));
    LongFunction<TransactionMessage.AtomicReply> send =
        counter ->
            (TransactionMessage.AtomicReply)
                cluster
                    .node(0)
                    .askLeader(
                        id,
                        new TransactionMessage.WriteAtomically(
                            new RecordMessage.WriteRequest(
                                new OpId(1, counter), put(keys.get(0), "new"), 0, 0),
                            other,
                            List.of()));
    assertThat(send.apply(1).verdict()).isEqualTo(TransactionMessage.AtomicReply.Verdict.CONFLICT);
    value(cluster.node(0).put(keys.get(1), "old"));

    assertThat(send.apply(1).verdict()).isEqualTo(TransactionMessage.AtomicReply.Verdict.CONFLICT);
    assertThat(send.apply(2).outcomes()).hasSize(2).isEqualTo(send.apply(2).outcomes());
    assertThat(versions(keys)).containsExactly(1L, 2L);
  }

  @Test
  void recordsThatDoNotFitOneEntryAreCommittedWithIntents() {
    List<String> keys = keys("k", true, 3);
    keys.forEach(key -> value(cluster.node(0).put(key, "v".repeat(500_000))));

    assertThat(value(commit(List.of(), puts(keys)))).isPresent();

    assertThat(versions(keys)).containsOnly(2L);
  }

  @Test
  void aRequestWithOtherEditsOrRepeatedKeysHasNoEffect() {
    String key = keys("k", true, 1).get(0);
    for (Write other : List.of(put("k", "again"), Write.increment(key, 1, Optional.empty()))) {
      Message request =
          new TransactionMessage.WriteAtomically(
              new RecordMessage.WriteRequest(new OpId(1, 1), put("k", "new"), 0, 0),
              List.of(other),
              List.of());

      assertThat(
              ((TransactionMessage.AtomicReply) cluster.node(0).askLeader(Id.ofKey("k"), request))
                  .outcomes())
          .isEmpty();
    }
    assertThat(versions(List.of("k", key))).containsOnly(0L);
  }
}
