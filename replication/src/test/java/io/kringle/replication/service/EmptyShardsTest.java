package io.kringle.replication.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.replication.protocol.ServiceMessages.Add;
import io.kringle.replication.protocol.ServiceMessages.Get;
import io.kringle.replication.protocol.ServiceMessages.Sum;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A leader reads no empty shard, and finds every other one, however its rows have arrived. */
final class EmptyShardsTest {
  private static final CollectionKind KIND = new CollectionKind(200);
  private static final Shards SHARDS = new Shards(KIND, 1_024);
  private static final List<Id> USED =
      IntStream.range(0, 16).mapToObj(i -> SHARDS.collection(64 * i)).toList();
  private static final Duration WAIT = Duration.ofSeconds(5);

  private final Map<Cluster.Node, ReplicatedService<State>> services = new HashMap<>();

  private record State(ServiceContext context) implements ServiceState {
    Sum sum() {
      return context.items().find(Sum.class, "sum").orElse(new Sum(0));
    }

    Result<Sum> add(Add request) {
      Sum sum = new Sum(sum().value() + request.amount());
      CollectionView.WriteBatch batch = context.items().batch();
      batch.put("sum", sum);
      return context.items().change(batch, sum);
    }

    @Override
    public long heapBytes() {
      return 0;
    }
  }

  private Operator serving(Operator ring) {
    ring.cluster().live().forEach(this::serve);
    ring.cluster().run(WAIT);
    return ring;
  }

  private void serve(Cluster.Node node) {
    services.put(
        node,
        ReplicatedService.of(KIND, State::new)
            .command(Add.class, State::add)
            .query(Get.class, (state, get) -> Result.ok(state.sum()))
            .sharded(SHARDS, "the sums", (items, term) -> !items.page("", 1).isEmpty())
            .start(node.serviceHost()));
  }

  private Sum call(Operator ring, Id shard, LeaderRequest<Sum> request) {
    ServiceClient client = services.get(ring.node()).client();
    return Outcomes.valueOf(ring.node().<Sum>call(done -> client.call(shard, request, done)));
  }

  private void addToEach(Operator ring) {
    USED.forEach(shard -> call(ring, shard, new Add(1)));
  }

  private void expectSums(Operator ring, int sum) {
    assertThat(USED.stream().map(shard -> call(ring, shard, new Get()))).containsOnly(new Sum(sum));
  }

  private static long reads(Cluster cluster) {
    return cluster.live().stream().mapToLong(node -> node.disk.reads()).sum();
  }

  @Test
  void newLeaderReadsOnlyShardsWithItems() {
    Operator ring = serving(Operator.ofRing(3));
    Cluster cluster = ring.cluster();
    addToEach(ring);
    cluster.node(2).kill();
    long before = reads(cluster);
    cluster.run(WAIT);

    assertThat(reads(cluster) - before).isBetween(1L, 4L * USED.size());
    assertThat(cluster.live().stream().flatMap(node -> services.get(node).loaded().stream()))
        .extracting(state -> state.context().id())
        .containsExactlyInAnyOrderElementsOf(USED);
  }

  @Test
  void findsItemsFromBeforeARestart() {
    Operator ring = serving(Operator.ofRing(1));
    addToEach(ring);
    ring.cluster().run(WAIT);
    Cluster.Node node = ring.node();
    node.kill();
    node.restart();

    expectSums(serving(ring), 1);
  }

  @Test
  void findsItemsFromASnapshot() {
    Operator ring = serving(Operator.ofRing(1, ReplicationConfig.DEFAULT.withLog(2, 1_000)));
    addToEach(ring);
    Cluster.Node joined = ring.cluster().add();
    serve(joined);
    ring.settle();
    ring.cluster().run(WAIT);

    assertThat(services.get(joined).loaded()).isNotEmpty();
    expectSums(ring, 1);
  }

  @Test
  void findsItemsFromARestore() {
    Operator source = serving(Operator.ofRing(1));
    addToEach(source);
    Operator target = serving(Operator.ofUnrelatedNode());
    target.restore(source.backup());

    expectSums(target, 1);
  }
}
