package io.kringle.replication.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.common.Result;
import io.kringle.replication.Backups;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.IncompleteItems;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.LimitedTransfer;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.replication.protocol.Removals;
import io.kringle.replication.protocol.ServiceMessages.Add;
import io.kringle.replication.protocol.ServiceMessages.Get;
import io.kringle.replication.protocol.ServiceMessages.Sum;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A feature mends its collections before an incomplete replica continues alone. */
final class CollectionMenderTest {
  private static final Duration WAIT = Duration.ofSeconds(10);
  private static final CollectionKind KIND = new CollectionKind(200);
  private static final Id SUMS = KIND.collection("sums");

  private final Operator ring =
      Operator.ofRing(
          3, LimitedTransfer.of(ReplicationConfig.DEFAULT, 100_000, 500).withLog(20, 1_000));

  private record State(ServiceContext context) implements ServiceState {
    /** A negative amount moves its part to a later key. */
    Result<Sum> add(Add request) {
      CollectionView.WriteBatch batch = context.items().batch();
      long amount = Math.abs(request.amount());
      if (request.amount() < 0) {
        batch.remove("part " + amount);
      }
      batch.put((request.amount() < 0 ? "postponed " : "part ") + amount, new Sum(amount));
      return context.items().change(batch, new Sum(0));
    }

    Result<Sum> sum() {
      return Result.ok(
          new Sum(context.items().all(Sum.class, "").mapToLong(each -> each.item().value()).sum()));
    }

    @Override
    public long heapBytes() {
      return 0;
    }
  }

  private static void mend(IncompleteItems items) {
    items.remove("part 1");
    items.forEach(Sum.class, "part ", (rest, part) -> items.put("copy " + rest, part));
  }

  private static void removeMoved(IncompleteItems items) {
    items.retain("part ", amount -> !items.has("postponed " + amount));
  }

  private static ServiceClient serve(
      Cluster.Node node, CollectionKind kind, Consumer<IncompleteItems> mender) {
    return ReplicatedService.of(kind, State::new)
        .command(Add.class, State::add)
        .query(Get.class, (state, get) -> state.sum())
        .onIncompleteRecovery(mender)
        .start(node.serviceHost())
        .client();
  }

  @ParameterizedTest
  @CsvSource({"200, true, 20", "200, false, 11", "49, true, 0", "49, false, 11"})
  void mendsOrEmptiesCollectionsOfAnIncompleteReplica(int number, boolean isIncomplete, long sum) {
    CollectionKind kind = new CollectionKind(number);
    Cluster cluster = ring.cluster();
    List<ServiceClient> clients =
        cluster.live().stream().map(node -> serve(node, kind, CollectionMenderTest::mend)).toList();
    for (Add add : List.of(new Add(1), new Add(10))) {
      Outcomes.valueOf(
          ring.node().<Sum>call(done -> clients.get(0).call(kind.collection("sums"), add, done)));
    }
    ring.settle();
    Cluster.Node last = cluster.node(2);
    last.kill();
    for (int i = 0; isIncomplete && i < 1_000; i++) {
      assertThat(ring.node().put("key " + i % 50, "value").isOk()).isTrue();
    }
    cluster.lost = SnapshotMessage.Chunk.class::isInstance;
    last.restart();
    ServiceClient client = serve(last, kind, CollectionMenderTest::mend);
    cluster.run(WAIT);
    cluster.node(0).kill();
    cluster.node(1).kill();
    cluster.run(WAIT);

    last.groups().forEach(group -> last.recover(group.replica.arc, RecoveryConsent.LOSE_RECORDS));

    assertThat(last.<Sum>call(done -> client.call(kind.collection("sums"), new Get(), done)))
        .isEqualTo(Result.ok(new Sum(sum)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 8, Integer.MAX_VALUE})
  void keepsMovedItemsWhereverTheCopyStops(int chunks) {
    ServiceClient client = copyMovedItems(chunks);
    Cluster cluster = ring.cluster();
    Cluster.Node last = cluster.node(2);
    cluster.node(0).kill();
    cluster.node(1).kill();
    cluster.run(WAIT);

    last.groups().forEach(group -> last.recover(group.replica.arc, RecoveryConsent.LOSE_RECORDS));

    assertThat(last.<Sum>call(done -> client.call(SUMS, new Get(), done)))
        .isEqualTo(Result.ok(new Sum(200 * 201 / 2)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 8})
  void setsAsideMovedItemsWhereverTheCopyStops(int chunks) {
    copyMovedItems(chunks);
    Cluster.Node last = ring.cluster().node(2);
    RaftGroup group =
        last.groups().stream()
            .filter(each -> each.replica.range().contains(SUMS))
            .findFirst()
            .orElseThrow();
    Removals.tell(
        ring.cluster(), group.replica, List.of(new TermStart(1, group.replica.term() + 1)));

    Backups backups = last.replication.backups();
    long number = backups.setAside().keySet().iterator().next();
    Result<Page> page = last.call(done -> backups.readSetAside(number, Optional.empty(), done));

    assertThat(((Content) Cluster.codec().decode(Outcomes.valueOf(page).content())).rows())
        .map(Row::key)
        .filteredOn(key -> key.contains("part ") || key.contains("postponed "))
        .hasSize(200);
  }

  /** Lets the third node receive some chunks of a copy, in which all items have later keys. */
  private ServiceClient copyMovedItems(int chunks) {
    Cluster cluster = ring.cluster();
    List<ServiceClient> clients =
        cluster.live().stream().map(node -> serve(node, KIND, items -> {})).toList();
    Consumer<Add> send =
        add ->
            Outcomes.valueOf(ring.node().<Sum>call(done -> clients.get(0).call(SUMS, add, done)));
    LongStream.rangeClosed(1, 200).mapToObj(Add::new).forEach(send);
    ring.settle();
    Cluster.Node last = cluster.node(2);
    last.kill();
    LongStream.rangeClosed(-200, -1).mapToObj(Add::new).forEach(send);
    AtomicInteger received = new AtomicInteger();
    cluster.lost =
        message -> message instanceof SnapshotMessage.Chunk && received.incrementAndGet() > chunks;
    last.restart();
    ServiceClient client = serve(last, KIND, CollectionMenderTest::removeMoved);
    cluster.run(WAIT);
    assertThat(received).hasValueGreaterThan(1);
    assertThat(cluster.replicasAgree()).isEqualTo(chunks == Integer.MAX_VALUE);
    return client;
  }
}
