package io.kringle.replication.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.IncompleteItems;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.replication.protocol.ServiceMessages.Add;
import io.kringle.replication.protocol.ServiceMessages.Get;
import io.kringle.replication.protocol.ServiceMessages.Sum;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A feature mends its collections before an incomplete replica continues alone. */
final class CollectionMenderTest {
  private static final Duration WAIT = Duration.ofSeconds(10);

  private final Operator ring = Operator.ofRing(3, ReplicationConfig.DEFAULT.withLog(20, 100_000));

  private record State(ServiceContext context) implements ServiceState {
    Result<Sum> add(Add request) {
      CollectionView.WriteBatch batch = context.items().batch();
      batch.put("part " + request.amount(), new Sum(request.amount()));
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

  private static ServiceClient serve(Cluster.Node node, CollectionKind kind) {
    return ReplicatedService.of(kind, State::new)
        .command(Add.class, State::add)
        .query(Get.class, (state, get) -> state.sum())
        .onIncompleteRecovery(CollectionMenderTest::mend)
        .start(node.serviceHost())
        .client();
  }

  @ParameterizedTest
  @CsvSource({"200, true, 20", "200, false, 11", "49, true, 0", "49, false, 11"})
  void mendsOrEmptiesCollectionsOfAnIncompleteReplica(int number, boolean isIncomplete, long sum) {
    CollectionKind kind = new CollectionKind(number);
    Cluster cluster = ring.cluster();
    List<ServiceClient> clients = cluster.live().stream().map(node -> serve(node, kind)).toList();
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
    ServiceClient client = serve(last, kind);
    cluster.run(WAIT);
    cluster.node(0).kill();
    cluster.node(1).kill();
    cluster.run(WAIT);

    last.groups().forEach(group -> last.recover(group.replica.arc, RecoveryConsent.LOSE_RECORDS));

    assertThat(last.<Sum>call(done -> client.call(kind.collection("sums"), new Get(), done)))
        .isEqualTo(Result.ok(new Sum(sum)));
  }
}
