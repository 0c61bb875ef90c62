package io.kringle.replication.service;

import static io.kringle.replication.protocol.Outcomes.kindOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.replication.protocol.ServiceMessages.Add;
import io.kringle.replication.protocol.ServiceMessages.Await;
import io.kringle.replication.protocol.ServiceMessages.Get;
import io.kringle.replication.protocol.ServiceMessages.Sum;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The states of a service under memory pressure, with fixed collections, and across a restore. */
final class ServiceStateTest {
  private static final CollectionKind KIND = new CollectionKind(200);
  private static final Id ID = KIND.collection("sum");

  private final Operator ring = Operator.ofRing(1);
  private final LeaderMemory memory = ring.node().replication.collections().storage().memory();
  private final List<Id> loads = new ArrayList<>();

  /** The heap of each state; a state that has some is not idle. */
  private long heap;

  private final class State implements ServiceState {
    final ServiceContext context;

    State(ServiceContext context) {
      this.context = context;
      loads.add(context.id());
    }

    Sum sum() {
      return context.items().find(Sum.class, "sum").orElse(new Sum(0));
    }

    Result<Sum> add(Add request) {
      Sum sum = new Sum(sum().value() + request.amount());
      CollectionView.WriteBatch batch = context.items().batch();
      batch.put("sum", sum);
      batch.put("last", request);
      batch.markAddsData();
      return context.items().change(batch, sum);
    }

    @Override
    public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
      items.item("sum");
    }

    @Override
    public boolean isIdle() {
      return heap == 0;
    }

    @Override
    public long heapBytes() {
      return heap;
    }
  }

  private ReplicatedService<State> start(
      Operator on, UnaryOperator<ServiceBuilder<State>> options) {
    return options
        .apply(ReplicatedService.of(KIND, State::new))
        .command(Add.class, State::add)
        .query(Get.class, (state, get) -> Result.ok(state.sum()))
        .longPoll(Await.class, (state, poll, open) -> open.hold("never", () -> {}))
        .start(on.node().serviceHost());
  }

  private ReplicatedService<State> start() {
    return start(ring, UnaryOperator.identity());
  }

  private Result<Sum> add(ReplicatedService<State> service, Id id) {
    return ring.node().call(done -> service.client().call(id, new Add(1), done));
  }

  private void evict(String key) {
    ring.node().disk.cache.evict(List.of(new RecordKey(ID, StorageKeys.ofCollectionItem(ID, key))));
  }

  @Test
  void aRequestThatBuildsTheStateLoadsItsItemsFirst() {
    ReplicatedService<State> service =
        start(ring, builder -> builder.prefetch(context -> {}, (request, items) -> {}));
    Outcomes.valueOf(add(service, ID));
    service.with(ID, state -> state.context.evict());
    evict("sum");

    assertThat(add(service, ID)).isEqualTo(Result.ok(new Sum(2)));
    assertThat(ring.node().disk.cache.blockingReads).isZero();
  }

  @Test
  void aLoaderMaySendRequestsToItsOwnCollection() {
    List<Result<Sum>> results = new ArrayList<>();
    ReplicatedService<State> service =
        ReplicatedService.of(
                KIND,
                context -> {
                  ServiceClient client = context.host().client(KIND).orElseThrow();
                  client.call(ID, new Get(), results::add);
                  client.call(ID, new Add(1), results::add);
                  return new State(context);
                })
            .command(Add.class, State::add)
            .query(Get.class, (state, get) -> Result.ok(state.sum()))
            .start(ring.node().serviceHost());

    Outcomes.valueOf(add(service, ID));
    ring.cluster().run(Duration.ofSeconds(1));

    assertThat(loads).containsExactly(ID);
    assertThat(results).hasSize(2).allMatch(Result::isOk);
  }

  @Test
  void aFaultInTheChoiceOfUrgentCollectionsSuspendsOnlyItsCollection() {
    Shards shards = new Shards(KIND, 2);
    Id first = shards.collection(0);
    Id healthy = shards.collection(1);
    ring.cluster().simulation.onContained(fault -> {});
    Cluster.Node node = ring.node();
    node.kill();
    node.restart();
    ReplicatedService<State> service =
        start(
            ring,
            builder ->
                builder.sharded(
                    shards,
                    "the sums",
                    (items, term) -> {
                      if (items.id().equals(first)) {
                        throw new AssertionError("planted");
                      }
                      return true;
                    }));
    ring.cluster().run(Duration.ofSeconds(3));

    assertThat(service.suspended()).extracting(StoredItems::id).containsExactly(first);
    assertThat(loads).containsExactly(healthy);
  }

  @Test
  void theResponseToADuplicateIsLoadedFirst() {
    start();
    ItemCollections collections = ring.node().replication.collections();
    CommandId id = new CommandId(7, 1);
    Consumer<Consumer<Result<Message>>> send =
        done ->
            collections.request(
                ID, new Add(1), RequestOptions.command(id, Duration.ofSeconds(5)), done);
    Outcomes.valueOf(ring.node().<Message>call(send::accept));
    evict(Receipt.KEY_PREFIX + id.session());

    assertThat(ring.node().<Message>call(send::accept)).isEqualTo(Result.ok(new Sum(1)));
    assertThat(ring.node().disk.cache.blockingReads).isZero();
  }

  @Test
  void aStateIsUnloadedWithoutWaitingForTheDisk() {
    ReplicatedService<State> service = start();
    Id other = KIND.collection("other");
    Outcomes.valueOf(add(service, ID));
    Outcomes.valueOf(add(service, other));
    evict("last");
    loads.clear();

    heap = memory.limitBytes();
    ring.cluster().run(Duration.ofSeconds(1));
    Outcomes.valueOf(ring.node().<Sum>call(done -> service.client().call(other, new Get(), done)));
    ring.cluster().run(Duration.ofSeconds(3));

    assertThat(loads).contains(ID);
    assertThat(ring.node().disk.cache.blockingReads).isZero();
  }

  @Test
  void newDataIsRejectedWhileTheLeaderMemoryIsFull() {
    ReplicatedService<State> service = start();
    heap = memory.limitBytes();
    assertThat(kindOf(add(service, ID))).isEqualTo(Failure.Kind.OVERLOADED);

    heap = memory.limitBytes() / 2;
    assertThat(add(service, ID)).isEqualTo(Result.ok(new Sum(1)));
  }

  @Test
  void newDataIsRejectedAtOnceWhileSpaceIsLow() {
    ReplicatedService<State> service = start();
    ring.node().disk.level(SpaceLevel.FULL);
    ring.cluster().run(Duration.ofSeconds(2));
    long before = ring.cluster().simulation.now();

    assertThat(kindOf(add(service, ID))).isEqualTo(Failure.Kind.UNAVAILABLE);
    assertThat(Duration.ofNanos(ring.cluster().simulation.now() - before))
        .isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void aServiceThatAdmitsAllIgnoresTheLeaderMemory() {
    heap = memory.limitBytes();

    assertThat(add(start(ring, ServiceBuilder::admitAll), ID)).isEqualTo(Result.ok(new Sum(1)));
  }

  @Test
  void statesThatDoNotFitTakeTurnsUntilThereIsRoom() {
    ReplicatedService<State> service = start();
    List<Id> ids = IntStream.range(0, 10).mapToObj(i -> KIND.collection("sum " + i)).toList();
    ids.forEach(id -> Outcomes.valueOf(add(service, id)));
    loads.clear();

    heap = memory.limitBytes() / 4;
    ring.cluster().run(Duration.ofSeconds(1));
    Outcomes.valueOf(
        ring.node().<Sum>call(done -> service.client().call(ids.get(0), new Get(), done)));
    ring.cluster().run(Duration.ofMillis(15_500));

    assertThat(service.loaded()).hasSize(5);
    assertThat(memory.unloaded()).isEqualTo(5);
    assertThat(loads).containsAll(ids).hasSizeLessThan(20);

    heap = 1;
    ring.cluster().run(Duration.ofSeconds(2));
    assertThat(memory.unloaded()).isZero();
    assertThat(service.map(State::sum)).hasSize(10).containsOnly(new Sum(1));
  }

  @Test
  void aShardedServiceLoadsTheChosenOnesAndRejectsOthers() {
    Shards shards = new Shards(KIND, 2);
    Id first = shards.collection(0);
    Id lazy = shards.collection(1);
    Cluster.Node node = ring.node();
    node.kill();
    node.restart();
    ReplicatedService<State> service =
        start(
            ring,
            builder ->
                builder.sharded(shards, "the sums", (items, term) -> items.id().equals(first)));
    ring.cluster().run(Duration.ofSeconds(3));

    assertThat(loads).containsExactly(first);
    assertThat(add(service, lazy)).isEqualTo(Result.ok(new Sum(1)));
    assertThat(kindOf(add(service, KIND.collection("other")))).isEqualTo(Failure.Kind.INVALID);
  }

  @Test
  void anAwaitedPollEndsWithTheCallersMessageAtItsTimeout() {
    ServiceClient client = start().client();
    Failure late = Failure.of(Failure.Kind.TIMEOUT, "late");

    Result<Sum> result =
        ring.node()
            .call(done ->
                client.await(
                    ID,
                    new Await(1),
                    Callbacks.within(ring.node().world, Duration.ofSeconds(15), late, done),
                    () -> {}));

    assertThat(result).isEqualTo(Result.failed(late));
  }

  @Test
  void aDeliveryContinuesAfterItsCallerHasGivenUp() {
    ReplicatedService<State> service = start();
    ring.node().disk.flushesIn(Duration.ofMillis(500));
    List<Message> pending = new ArrayList<>();

    Result<Sum> result =
        ring.node()
            .call(done -> service.client().deliver(ID, new Add(3), Duration.ofMillis(100), done));

    assertThat(kindOf(result)).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    service.client().forEachUndelivered((id, request) -> pending.add(request));
    ring.cluster().run(Duration.ofSeconds(3));
    service.client().forEachUndelivered((id, request) -> pending.add(request));
    assertThat(pending).containsExactly(new Add(3));
    assertThat(service.map(State::sum)).containsExactly(new Sum(3));
  }

  @Test
  void aRestoreContinuesTheClockAndAppliesTheHookAndDropsReceipts() {
    Outcomes.valueOf(add(start(), ID));
    ring.cluster().run(Duration.ofSeconds(30));
    Operator target = Operator.ofRing(1);
    target.cluster().run(Duration.ofSeconds(5));
    ReplicatedService<State> restored =
        start(
            target,
            builder ->
                builder.onRestore((key, item) ->
                    key.equals("sum") ? Optional.of(new Sum(42)) : Optional.empty()));
    long time = ring.node().replication.collections().time(ID);

    target.restore(ring.backup());

    ItemCollections collections = target.node().replication.collections();
    assertThat(collections.time(ID)).isBetween(time, time + 1_000);
    assertThat(collections.items(ID, "", Integer.MAX_VALUE))
        .map(ItemCollections.Item::key)
        .containsExactly("sum");
    assertThat(restored.with(ID, state -> {})).isTrue();
    assertThat(restored.map(State::sum)).containsExactly(new Sum(42));
  }
}
