package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.Suspension;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.CollectionView;
import io.kringle.replication.collection.LedCollections;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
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
  private static final Message STORE = CountingHandler.request(0);
  private static final Message IGNORED = CountingHandler.request(1);
  private static final Item COUNTER = new Item("counter", Bytes.utf8("kept"));

  private final Cluster cluster = new Cluster(5);
  private final Map<Replication, Handler> handlers = new HashMap<>();
  private final List<RuntimeException> contained = new ArrayList<>();
  private Optional<Path> failing = Optional.empty();
  private int ticks;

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
      throw new ArithmeticException("planted in " + path);
    }
  }

  /** Ticks for ever, as a state does whose {@code end} has failed. */
  private final class State implements LedCollections.Led {
    private final CollectionContext scope;
    private final Id collection;
    private final ItemCollections.LeaderTerm term;

    State(CollectionContext scope, Id collection, ItemCollections.LeaderTerm term) {
      this.scope = scope;
      this.collection = collection;
      this.term = term;
      tick();
      pass(collection, Path.LOAD);
    }

    private void tick() {
      ticks += collection.equals(FAULTY) ? 1 : 0;
      scope.world().after(Duration.ofMillis(100), this::tick);
      scope.world().after(Duration.ofMillis(1), () -> pass(collection, Path.TIMER));
    }

    void store(Consumer<Message> answer) {
      pass(collection, Path.REQUEST);
      Change change = new Change(List.of(new Item("stored", Bytes.EMPTY)), List.of());
      Consumer<Boolean> committed =
          any -> {
            pass(collection, Path.COMMIT);
            answer.accept(STORE);
          };
      assertThat(scope.collections().change(collection, change, committed)).isEmpty();
    }

    @Override
    public Id collection() {
      return collection;
    }

    @Override
    public ItemCollections.LeaderTerm term() {
      return term;
    }

    @Override
    public CollectionView view() {
      return new CollectionView(scope, collection);
    }

    @Override
    public long heapBytes() {
      return 0;
    }

    @Override
    public boolean isIdle() {
      pass(collection, Path.INSPECTION);
      return false;
    }

    @Override
    public boolean hasDeadline() {
      pass(collection, Path.DEADLINE);
      return false;
    }

    @Override
    public void end() {
      pass(collection, Path.REQUEST);
    }
  }

  private final class Handler implements ItemCollections.Handler {
    final LedCollections<State> states;

    Handler(CollectionContext node) {
      states = new LedCollections<>(node, State::new);
    }

    @Override
    public List<Class<? extends Message>> requestTypes() {
      return List.of(LedgerMessage.ReadLedger.class);
    }

    @Override
    public String describe(Id collection) {
      return "counter 'c'";
    }

    @Override
    public List<Item> remainder(Id collection, int recoveries) {
      return List.of(COUNTER);
    }

    @Override
    public void onRequest(Id collection, Message request, Consumer<Message> answer) {
      if (request.equals(STORE)) {
        states.with(collection, state -> state.store(answer));
      }
    }

    @Override
    public void onLeadershipChanged() {
      states.changed();
    }

    @Override
    public void onItemsFound(Id collection) {
      states.load(collection);
    }

    @Override
    public boolean hasDeadline(Arc range) {
      return states.hasDeadline(range);
    }
  }

  private Cluster.Node leader;

  @BeforeEach
  void start() {
    cluster.grow(3);
    assertThat(cluster.settles(LONG)).isTrue();
    for (Cluster.Node node : cluster.live()) {
      ItemCollections collections = node.replication.collections();
      Handler handler = new Handler(new CollectionContext(node.world, null, null, collections));
      handlers.put(node.replication, handler);
      collections.register(CountingHandler.KIND, handler);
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
    return await(
        done -> other().replication.collections().request(collection, request, LONG, done));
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
    handlers.get(leader.replication).states.map(State::isIdle);
    handlers.get(leader.replication).hasDeadline(Arc.CIRCLE);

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
    leader.replication.collections().request(FAULTY, IGNORED, LONG, results::add);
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
