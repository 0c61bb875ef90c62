package io.kringle.replication.service.collections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.replication.Suspension;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.CountingHandler;
import io.kringle.replication.protocol.ServiceMessages.Add;
import io.kringle.replication.protocol.ServiceMessages.Await;
import io.kringle.replication.protocol.ServiceMessages.Sum;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A fault of a handler stays within its collection. */
final class SuspensionTest {
  private static final Id FAULTY = CountingHandler.KIND.collection("faulty");
  private static final Id HEALTHY = CountingHandler.KIND.collection("healthy");
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Message STORE = new Add(1);
  private static final Message IGNORED = new Await(1);
  private static final Message KEPT = new Sum(7);
  private static final Item COUNTER = new Item("counter", Bytes.of(Cluster.codec().encode(KEPT)));

  private final Cluster cluster = new Cluster(5);
  private final List<RuntimeException> contained = new ArrayList<>();
  private Optional<Path> failing = Optional.empty();
  private int ticks;
  private Consumer<String> fault =
      text -> {
        throw new ArithmeticException(text);
      };

  enum Path {
    LOAD,
    REQUEST,
    COMMIT,
    TIMER,
    DEADLINE,
    INSPECTION
  }

  private void pass(Id collection, Path path) {
    if (collection.equals(FAULTY) && failing.equals(Optional.of(path))) {
      fault.accept("planted in " + path);
    }
  }

  /** Ticks for ever, unless its timers end with it. */
  private final class State implements ServiceState {
    private final ServiceContext context;

    State(ServiceContext context) {
      this.context = context;
      tick();
      pass(context.id(), Path.LOAD);
    }

    private void tick() {
      ticks += context.id().equals(FAULTY) ? 1 : 0;
      context.after(Duration.ofMillis(100), this::tick);
      context.after(Duration.ofMillis(1), () -> pass(context.id(), Path.TIMER));
    }

    Result<Sum> store(Add request) {
      pass(context.id(), Path.REQUEST);
      CollectionView.WriteBatch batch = context.items().batch();
      batch.put("stored", request);
      Result<Sum> result = context.items().change(batch, new Sum(0));
      context.items().whenCommitted(() -> pass(context.id(), Path.COMMIT));
      return result;
    }

    @Override
    public boolean isIdle() {
      pass(context.id(), Path.INSPECTION);
      return false;
    }

    @Override
    public boolean hasDeadline() {
      pass(context.id(), Path.DEADLINE);
      return false;
    }

    @Override
    public void end() {
      pass(context.id(), Path.REQUEST);
    }
  }

  private Cluster.Node leader;

  @BeforeEach
  void start() {
    cluster.grow(3);
    assertThat(cluster.settles(LONG)).isTrue();
    for (Cluster.Node node : cluster.live()) {
      ReplicatedService.of(CountingHandler.KIND, State::new)
          .idempotent(Add.class, State::store)
          .longPoll(Await.class, (state, request, open) -> {})
          .describedAs(items -> "counter 'c'")
          .keepOnDelete((_, _) -> Map.of("counter", KEPT))
          .start(node.serviceHost());
    }
    leader = leader();
  }

  private Cluster.Node leader() {
    return cluster.live().stream()
        .filter(node -> node.replication.collections().term(FAULTY).isPresent())
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node other() {
    return cluster.live().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  private void failIn(Path path) {
    cluster.simulation.onContained(contained::add);
    failing = Optional.of(path);
  }

  private <T> Result<T> await(Consumer<Consumer<Result<T>>> call) {
    List<Result<T>> results = new ArrayList<>();
    call.accept(results::add);
    assertThat(cluster.run(() -> !results.isEmpty(), LONG)).isTrue();
    return results.get(0);
  }

  private Result<Message> ask(Id collection, Message request) {
    return await(done ->
        other()
            .replication
            .collections()
            .request(collection, request, RequestOptions.within(LONG), done));
  }

  private Result<Boolean> delete() {
    return await(done -> other().replication.suspended().delete(FAULTY.toString(), done));
  }

  private static Failure failure(Result<?> result) {
    return ((Result.Failed<?>) result).failure();
  }

  private static List<Item> items(Cluster.Node node) {
    return node.replication.collections().items(FAULTY, "", Integer.MAX_VALUE);
  }

  @ParameterizedTest
  @EnumSource
  void anExceptionSuspendsOneCollectionForAWhile(Path path) {
    failIn(path);
    ask(FAULTY, STORE);
    cluster.run(Duration.ofMillis(200));
    cluster.run(() -> !contained.isEmpty(), LONG);
    int ticksBefore = ticks;
    Failure rejection = failure(ask(FAULTY, STORE));
    assertThat(rejection.kind()).isEqualTo(Failure.Kind.UNAVAILABLE);
    assertThat(rejection.message())
        .contains("counter 'c' is suspended", "planted in " + path, "collection delete " + FAULTY);
    assertThat(ask(HEALTHY, STORE).isOk()).isTrue();
    assertThat(contained).isNotEmpty();
    cluster.run(Duration.ofSeconds(1));
    assertThat(ticks).isEqualTo(ticksBefore);

    failing = Optional.empty();
    cluster.run(Duration.ofSeconds(10));
    assertThat(ask(FAULTY, STORE).isOk()).isTrue();
    assertThat(leader.replication.suspended().list())
        .extracting(Suspension::state)
        .containsExactly(Suspension.State.RESUMED);
    cluster.run(Duration.ofMinutes(5));
    assertThat(leader.replication.suspended().list()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anErrorSuspendsOneCollectionForAWhile(Path path) {
    fault =
        text -> {
          throw new OutOfMemoryError(text);
        };
    anExceptionSuspendsOneCollectionForAWhile(path);
  }

  @Test
  void anEndlessRecursionThroughTheGuardSuspendsOneCollectionForAWhile() {
    fault = text -> recurse();
    failIn(Path.LOAD);
    ask(FAULTY, STORE);
    assertThat(failure(ask(FAULTY, STORE)).message()).contains("suspended", "StackOverflowError");
    assertThat(ask(HEALTHY, STORE).isOk()).isTrue();

    failing = Optional.empty();
    cluster.run(Duration.ofSeconds(11));
    assertThat(ask(FAULTY, STORE).isOk()).isTrue();
  }

  private void recurse() {
    leader.replication.collections().guard(FAULTY, this::recurse);
  }

  @Test
  void aPendingRequestFailsWithAnUnknownOutcomeAndItsChangeStays() {
    failIn(Path.COMMIT);
    assertThat(failure(ask(FAULTY, STORE)).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    assertThat(items(leader)).extracting(Item::key).containsExactly("stored");
  }

  @Test
  void aSimulationFailsOnAnExceptionOfAHandler() {
    failing = Optional.of(Path.COMMIT);
    assertThatThrownBy(() -> ask(FAULTY, STORE)).hasMessageContaining("planted in COMMIT");
  }

  @Test
  void aRequestOfAnUnknownTypeIsRejected() {
    assertThat(failure(ask(HEALTHY, new ClientMessage.Busy())).kind())
        .isEqualTo(Failure.Kind.INVALID);
    assertThat(leader.replication.collections().suspended(CountingHandler.KIND)).isEmpty();
  }

  @Test
  void anUnansweredRequestIsRejectedWhenItsCollectionIsSuspended() {
    List<Result<Message>> results = new ArrayList<>();
    leader
        .replication
        .collections()
        .request(FAULTY, IGNORED, RequestOptions.within(LONG), results::add);
    failIn(Path.REQUEST);
    ask(FAULTY, STORE);
    assertThat(failure(results.get(0)).message()).contains("is suspended");
  }

  @Test
  void onlyAFailedCollectionCanBeDeleted() {
    ask(FAULTY, STORE);
    assertThat(failure(delete()).kind()).isEqualTo(Failure.Kind.NOT_FOUND);
    assertThat(items(leader)).hasSize(1);

    failIn(Path.REQUEST);
    ask(FAULTY, STORE);
    assertThat(delete()).isEqualTo(Result.ok(true));
    assertThat(items(leader)).containsExactly(COUNTER);
    assertThat(leader.replication.suspended().list()).isEmpty();
  }

  @Test
  void theNextLeaderCompletesADeletion() {
    Bytes value = Bytes.of(new byte[100_000]);
    IntStream.range(0, 30)
        .mapToObj(i -> new Change(List.of(new Item("k" + i, value)), List.of()))
        .forEach(change -> leader.replication.collections().change(FAULTY, change, any -> {}));
    cluster.run(Duration.ofSeconds(1));
    failIn(Path.REQUEST);
    ask(FAULTY, STORE);
    failing = Optional.empty();
    leader.replication.suspended().delete(FAULTY.toString(), any -> {});
    assertThat(cluster.run(() -> items(leader).size() < 25, LONG)).isTrue();

    leader.kill();
    cluster.run(LONG);

    assertThat(items(leader())).containsExactly(COUNTER);
  }

  @Test
  void aHandlerCannotWriteTheMarkerOfADeletion() {
    Change forged = new Change(List.of(new Item("\0deleting", Bytes.EMPTY)), List.of());
    assertThat(leader.replication.collections().change(FAULTY, forged, any -> {}))
        .map(Failure::kind)
        .contains(Failure.Kind.INVALID);
  }
}
