package io.kringle.replication.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.replication.protocol.ServiceMessages.Add;
import io.kringle.replication.protocol.ServiceMessages.Await;
import io.kringle.replication.protocol.ServiceMessages.Echo;
import io.kringle.replication.protocol.ServiceMessages.Fetch;
import io.kringle.replication.protocol.ServiceMessages.Get;
import io.kringle.replication.protocol.ServiceMessages.Sum;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Retries, deduplication, long polls and the life of states, on real replication. */
final class ReplicatedServiceTest {
  private static final CollectionKind KIND = new CollectionKind(200);
  private static final Id ID = KIND.collection("sum");
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Failure REFUSED = Failure.of(Failure.Kind.REFUSED, "no");
  private static final Failure OVERLOADED = Failure.of(Failure.Kind.OVERLOADED, "slow down");

  private final Cluster cluster = new Cluster(5);
  private final Map<Cluster.Node, ReplicatedService<State>> services = new HashMap<>();
  private final List<Id> ended = new ArrayList<>();
  private final Deque<Failure> failures = new ArrayDeque<>();
  private boolean forgetsResponse;
  private int handled;
  private int ticks;
  private Cluster.Node sender;

  private final class State implements ServiceState {
    final ServiceContext context;

    State(ServiceContext context) {
      this.context = context;
      tick();
    }

    private void tick() {
      ticks++;
      context.after(Duration.ofSeconds(1), this::tick);
    }

    Sum sum() {
      return context.items().find(Sum.class, "sum").orElse(new Sum(0));
    }

    Result<Sum> add(Add request) {
      handled++;
      if (!failures.isEmpty()) {
        return Result.failed(failures.remove());
      }
      Sum sum = new Sum(sum().value() + request.amount());
      WriteBatch batch = context.items().batch();
      batch.put("sum", sum);
      if (!forgetsResponse) {
        batch.respondWith(sum);
      }
      assertThat(context.items().change(batch)).isEmpty();
      context.wake("sum");
      return Result.ok(sum);
    }

    void await(Await request, OpenRequest<Sum> open) {
      if (sum().value() >= request.minimum()) {
        open.respond(sum());
      } else {
        open.hold("sum", () -> await(request, open));
      }
    }

    @Override
    public long heapBytes() {
      return 1 << 20;
    }

    @Override
    public void end() {
      ended.add(context.id());
    }
  }

  @BeforeEach
  void start() {
    cluster.grow(3);
    assertThat(cluster.settles(LONG)).isTrue();
    for (Cluster.Node node : cluster.live()) {
      services.put(
          node,
          ReplicatedService.of(KIND, State::new)
              .command(Add.class, State::add)
              .command(Echo.class, (state, echo) -> Result.ok(echo))
              .query(Get.class, (state, get) -> Result.ok(state.sum()))
              .query(Fetch.class, (state, fetch) -> Result.ok(echo(fetch.bytes())))
              .longPoll(Await.class, State::await)
              .start(node.serviceHost()));
    }
    Cluster.Node leader = leader();
    sender = cluster.live().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  private Cluster.Node leader() {
    return cluster.live().stream()
        .filter(node -> services.get(node).term(ID).isPresent())
        .findFirst()
        .orElseThrow();
  }

  private <R extends Message> List<Result<R>> send(LeaderRequest<R> request, Duration timeout) {
    List<Result<R>> results = new ArrayList<>();
    services.get(sender).client().call(ID, request, timeout, results::add);
    return results;
  }

  private <T> Result<T> await(List<Result<T>> results) {
    assertThat(cluster.run(() -> !results.isEmpty(), LONG.multipliedBy(2))).isTrue();
    return results.get(0);
  }

  private <R extends Message> Result<R> call(LeaderRequest<R> request) {
    return await(send(request, LONG));
  }

  private Result<Message> sendCopy(long session, long sequence, Message command) {
    List<Result<Message>> results = new ArrayList<>();
    sender
        .replication
        .collections()
        .request(
            ID,
            command,
            RequestOptions.command(new CommandId(session, sequence), LONG),
            results::add);
    return await(results);
  }

  private static Failure.Kind kind(Result<?> result) {
    return ((Result.Failed<?>) result).failure().kind();
  }

  private List<String> keys() {
    return leader().replication.collections().items(ID, "", Integer.MAX_VALUE).stream()
        .map(ItemCollections.Item::key)
        .toList();
  }

  private void loseResponses() {
    cluster.lost = FakeRouting.Reply.class::isInstance;
  }

  private ServiceClient client() {
    return services.get(sender).client();
  }

  private static Echo echo(int bytes) {
    return new Echo(Bytes.of(new byte[bytes]));
  }

  private <T> T withItems(Function<CollectionView, T> action) {
    List<T> results = new ArrayList<>();
    services.get(leader()).with(ID, state -> results.add(action.apply(state.context.items())));
    return results.get(0);
  }

  private Optional<Failure> put(String... keys) {
    return withItems(items -> {
      WriteBatch batch = items.batch();
      List.of(keys).forEach(key -> batch.put(key, new Sum(1)));
      return items.change(batch);
    });
  }

  /** Stores items, and checks a scan both before and after their commit. */
  private void assertScan(List<String> stored, String prefix, String from, String... expected) {
    assertThat(put(stored.toArray(String[]::new))).isEmpty();
    for (int i = 0; i < 2; i++) {
      for (int max : List.of(100, Integer.MAX_VALUE)) {
        List<CollectionView.Found<Sum>> found =
            withItems(items -> items.from(Sum.class, prefix, from, max));
        assertThat(found).extracting(CollectionView.Found::key).containsExactly(expected);
      }
      cluster.run(Duration.ofSeconds(1));
    }
  }

  @Test
  void aScanWithoutAPrefixFindsAllItemsButNoReceipt() {
    call(new Add(1));

    assertScan(List.of("a", "z"), "", "", "a", "sum", "z");
  }

  @Test
  void aScanReturnsKeysInUtf8Order() {
    assertScan(List.of("k😀", "kＡ"), "k", "k", "kＡ", "k😀");
  }

  @Test
  void aScanIsNotEndedByAKeyBeforeItsPrefix() {
    assertScan(List.of("a😀", "b", "b1", "c"), "b", "b", "b", "b1");
  }

  @Test
  void aScanContinuesAfterAKey() {
    assertScan(List.of("k1", "k10", "k2"), "k", "k1\0", "k10", "k2");
  }

  @Test
  void aScanThatStartsBeforeItsPrefixFindsItsItems() {
    assertScan(List.of("a", "k1"), "k", "a", "k1");
  }

  @Test
  void aScanThatStartsBehindItsPrefixIsEmpty() {
    assertScan(List.of("k1"), "k", "x");
  }

  @Test
  void aMalformedKeyIsRejected() {
    for (String key : List.of("", "k\ud83d", "k".repeat(1_025))) {
      assertThat(put(key).map(Failure::kind)).contains(Failure.Kind.INVALID);
    }
  }

  @Test
  void aResponseThatFitsNoMessageIsTooLarge() {
    assertThat(call(new Fetch(900 << 10)).isOk()).isTrue();
    assertThat(kind(call(new Fetch(2 << 20)))).isEqualTo(Failure.Kind.TOO_LARGE);
  }

  @Test
  void aRequestThatFitsNoMessageIsTooLarge() {
    assertThat(kind(call(echo(2 << 20)))).isEqualTo(Failure.Kind.TOO_LARGE);
    assertThat(services.get(leader()).loaded()).isEmpty();
  }

  @Test
  void aCommandThatFailsWithATimeoutIsNotRepeated() {
    Failure late = Failure.of(Failure.Kind.TIMEOUT, "the offer has expired");
    failures.add(late);

    assertThat(call(new Add(1))).isEqualTo(Result.failed(late));
  }

  @Test
  void aCommandTakesEffectOnceIfItsLeaderDiesBeforeTheResponse() {
    call(new Get());
    loseResponses();
    List<Result<Sum>> results = send(new Add(5), LONG);
    assertThat(cluster.run(() -> keys().contains("sum"), LONG)).isTrue();
    leader().kill();
    cluster.lost = message -> false;

    assertThat(await(results)).isEqualTo(Result.ok(new Sum(5)));
    assertThat(handled).isOne();
  }

  @Test
  void aLateCopyIsIgnoredAfterTheNextCommandOfItsSession() {
    sendCopy(1, 2, new Add(5));

    assertThat(kind(sendCopy(1, 1, new Add(7)))).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    assertThat(call(new Get())).isEqualTo(Result.ok(new Sum(5)));
  }

  @Test
  void aCopyOfARefusedCommandIsRefusedToo() {
    failures.add(REFUSED);

    assertThat(List.of(sendCopy(1, 1, new Add(5)), sendCopy(1, 1, new Add(5))))
        .containsOnly(Result.failed(REFUSED));
  }

  @Test
  void sequentialCommandsShareOneReceiptThatExpires() {
    IntStream.range(0, 3).forEach(i -> call(new Add(1)));
    cluster.run(Duration.ofMinutes(9));
    assertThat(keys()).hasSize(2);

    cluster.run(Duration.ofMinutes(12));
    assertThat(keys()).containsExactly("sum");
  }

  @Test
  void newCommandsAreRejectedWhileTheReceiptsAreFull() {
    Echo large = new Echo(Bytes.of(new byte[512 << 10]));
    IntStream.range(0, 32).forEach(session -> sendCopy(session, 1, large));

    assertThat(kind(call(new Add(1)))).isEqualTo(Failure.Kind.OVERLOADED);
    assertThat(sendCopy(0, 1, large)).isEqualTo(Result.ok(large));
  }

  @Test
  void aCommandMustStoreItsResponseWithItsChange() {
    forgetsResponse = true;

    assertThatThrownBy(() -> call(new Add(1))).hasMessageContaining("must store its response");
  }

  @Test
  void aBusyOrUnavailableLeaderIsRetriedButOtherOverloadIsReported() {
    failures.addAll(
        List.of(ItemCollections.BUSY, Failure.of(Failure.Kind.UNAVAILABLE, "later"), OVERLOADED));

    assertThat(call(new Add(1))).isEqualTo(Result.failed(OVERLOADED));
    assertThat(handled).isEqualTo(3);
  }

  @Test
  void aRejectionAfterALostAttemptLeavesTheOutcomeUnknown() {
    call(new Get());
    failures.addAll(List.of(OVERLOADED, OVERLOADED));
    loseResponses();
    List<Result<Sum>> results = send(new Add(1), LONG);
    cluster.run(Duration.ofMillis(500));
    cluster.lost = message -> false;

    assertThat(kind(await(results))).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
  }

  @Test
  void onlyACommandHasAnUnknownOutcome() {
    call(new Get());
    loseResponses();
    List<Result<Sum>> query = send(new Get(), Duration.ofSeconds(3));
    List<Result<Sum>> command = send(new Add(1), Duration.ofSeconds(3));

    assertThat(kind(await(query))).isEqualTo(Failure.Kind.UNAVAILABLE);
    assertThat(kind(await(command))).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
  }

  @Test
  void aWantedCommandOutlastsItsTimeoutsAndTakesEffectOnce() {
    call(new Get());
    loseResponses();
    List<Result<Sum>> results = new ArrayList<>();
    client().callWhile(ID, new Add(5), Duration.ofSeconds(2), () -> true, results::add);
    cluster.run(Duration.ofSeconds(10));
    assertThat(results).isEmpty();

    cluster.lost = message -> false;
    assertThat(await(results)).isEqualTo(Result.ok(new Sum(5)));
    assertThat(handled).isOne();
  }

  @Test
  void aCommandThatIsNoLongerWantedEndsWithAnUnknownOutcome() {
    call(new Get());
    loseResponses();
    List<Result<Sum>> results = new ArrayList<>();
    client().callWhile(ID, new Add(5), Duration.ofSeconds(2), () -> handled == 0, results::add);

    assertThat(kind(await(results))).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
  }

  @Test
  void aRequestThatMustNotBeDroppedOutlastsOverload() {
    failures.addAll(List.of(OVERLOADED, OVERLOADED));
    List<Result<Integer>> results = new ArrayList<>();
    client().callUntilOk(ID, new Add(1), () -> results.add(Result.ok(handled)));

    assertThat(await(results)).isEqualTo(Result.ok(3));
  }

  @Test
  void pollsThatFailAtOnceArePaced() {
    call(new Get());
    failures.add(OVERLOADED);
    List<Result<Sum>> results = new ArrayList<>();
    client().poll(ID, new Add(1), results::add);
    cluster.run(Duration.ofMillis(90));
    assertThat(failures).isEmpty();
    assertThat(results).isEmpty();

    assertThat(await(results)).isEqualTo(Result.failed(OVERLOADED));
  }

  @Test
  void aLongPollOutlastsItsLeaderAndIsWokenAtOnce() {
    List<Result<Sum>> results = send(new Await(2), LONG);
    call(new Add(1));
    cluster.run(Duration.ofSeconds(5));
    leader().kill();
    cluster.run(Duration.ofSeconds(20));
    assertThat(results).isEmpty();

    call(new Add(1));
    cluster.run(Duration.ofMillis(50));
    assertThat(results).containsExactly(Result.ok(new Sum(2)));
  }

  @Test
  void aLongPollWithoutAnEventTimesOutAndIsForgotten() {
    assertThat(kind(await(send(new Await(1), Duration.ofSeconds(5)))))
        .isEqualTo(Failure.Kind.TIMEOUT);

    cluster.run(OpenRequest.MAX_WAIT);
    assertThat(services.get(leader()).map(state -> state.context.isAwaited("sum")))
        .containsExactly(false);
  }

  @Test
  void timersEndWithTheirState() {
    services.get(leader()).with(ID, state -> state.context.evict());
    cluster.run(Duration.ofSeconds(3));

    assertThat(ticks).isOne();
    assertThat(ended).containsExactly(ID);
  }

  @Test
  void idleStatesMakeRoomButAnOpenRequestKeepsItsState() {
    send(new Await(1), LONG);
    cluster.run(Duration.ofMillis(100));
    ReplicatedService<State> service = services.get(leader());

    for (int i = 1; i <= 200; i++) {
      service.with(Id.fromWords(ID.high(), ID.middle(), ID.low() ^ (i << 8)), state -> {});
      assertThat(service.loaded()).hasSizeLessThanOrEqualTo(52);
    }
    assertThat(ended).isNotEmpty().doesNotContain(ID).doesNotHaveDuplicates();
  }
}
