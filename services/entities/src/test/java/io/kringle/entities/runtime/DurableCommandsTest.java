package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.Entities;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.KringleEntities;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.entities.runtime.Accounts.Account;
import io.kringle.entities.runtime.Accounts.Deposit;
import io.kringle.entities.runtime.Accounts.Grow;
import io.kringle.entities.runtime.Accounts.Read;
import io.kringle.entities.runtime.Accounts.Transfer;
import io.kringle.entities.runtime.Accounts.Withdraw;
import io.kringle.replication.SpaceLevel;
import io.kringle.testing.RingInspector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
final class DurableCommandsTest extends AccountRing {
  private static final String RECORD = "entity.account/ann";

  private List<KringleFuture<Long>> deposit(int node, int from, int to) {
    return IntStream.rangeClosed(from, to)
        .mapToObj(amount -> account(node, "ann").ask(new Deposit(amount)))
        .toList();
  }

  private static List<Long> upTo(int last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }

  @Test
  void membersAndClientsReachOneEntityWhoseStateIsInTheStore() {
    int client = addClient();
    assertThat(get(account(0, "ann").ask(new Deposit(5)))).isEqualTo(5);
    assertThat(get(account(client, "ann").ask(new Deposit(2)))).isEqualTo(7);
    assertThat(stored(1, "ann")).contains(new Account(7, List.of(5L, 2L)));
  }

  @Test
  void waitingCommandsShareWrites() {
    deposit(other("ann"), 1, 200).forEach(this::get);
    assertThat(stored(0, "ann").orElseThrow().deposits()).isEqualTo(upTo(200));
    assertThat(get(ring.node(0).store().get(RECORD)).version()).isLessThan(50);
  }

  @Test
  void commandsKeepTheirOrderOnABadNetwork() {
    ring.reorder(0.2);
    ring.duplicate(0.1);
    ring.lose(0.02);
    // Each lost or overtaken command stalls those behind it, for how long depends on the seed.
    IntStream.rangeClosed(1, 60)
        .mapToObj(amount ->
            account(other("ann"), "ann").ask(new Deposit(amount), CallOptions.timeout(LIMIT)))
        .toList()
        .forEach(this::get);
    assertThat(stored(0, "ann").orElseThrow().deposits()).isEqualTo(upTo(60));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commandsTakeEffectOnceWhenTheirHostDies(boolean isNoticed) {
    int owner = owner("ann");
    int caller = other("ann");
    List<KringleFuture<Long>> calls = new ArrayList<>();
    for (int amount = 1; amount <= 100; amount++) {
      calls.addAll(deposit(caller, amount, amount));
      run(0.001);
      if (amount == 70 && isNoticed) {
        ring.crash(owner);
      } else if (amount == 70) {
        ring.vanish(owner);
      }
    }
    assertThat(calls.stream().map(this::get))
        .isEqualTo(upTo(100).stream().map(n -> n * (n + 1) / 2).toList());
    assertThat(stored(caller, "ann").orElseThrow().deposits()).isEqualTo(upTo(100));
  }

  @Test
  void retryAfterALostResponseGetsTheOriginalReply() {
    int owner = owner("ann");
    int caller = other("ann");
    int third = 3 - owner - caller;
    get(account(caller, "ann").ask(new Deposit(1)));
    ring.cut(owner, caller);
    KringleFuture<Long> lost = account(caller, "ann").ask(new Deposit(2));
    run(0.2);
    assertThat(get(account(third, "ann").ask(new Deposit(4)))).isEqualTo(7);
    ring.crash(owner);
    assertThat(get(lost)).isEqualTo(3);
    assertThat(balance(caller, "ann")).isEqualTo(7);
  }

  @Test
  void ownerThatRestartsUnnoticedCannotDenyAnEffect() {
    int owner = owner("ann");
    int caller = addClient();
    get(account(caller, "ann").ask(new Deposit(1)));
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, Duration.ofMillis(500)));
    KringleFuture<Long> lost = account(caller, "ann").ask(new Deposit(2));
    run(0.3);
    IntStream.range(0, 3).forEach(ring::vanish);
    ring.restart(owner);

    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> get(lost))
        .extracting(KringleException::kind)
        .isIn(KringleException.Kind.TIMEOUT, KringleException.Kind.OUTCOME_UNKNOWN);
  }

  @Test
  void isolatedActivationAnswersNothingFromItsCache() {
    int owner = owner("ann");
    int caller = other("ann");
    get(account(owner, "ann").ask(new Deposit(1)));
    ring.partition(List.of(owner), List.of(caller, 3 - owner - caller));
    get(account(caller, "ann").ask(new Deposit(2), CallOptions.timeout("50s")));
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> get(account(owner, "ann").ask(new Read())));
    ring.heal();
    assertThat(get(account(owner, "ann").ask(new Read(), CallOptions.timeout("50s")))).isEqualTo(3);
  }

  @Test
  void activationSeesWritesThroughTheStoreAndKeepsUnknownFields() {
    get(account(0, "ann").ask(new Deposit(1)));
    get(ring.node(0).store().put(RECORD, "{\"balance\":50,\"deposits\":[],\"tier\":\"gold\"}"));
    assertThat(get(account(0, "ann").ask(new Read()))).isEqualTo(50);
    get(account(0, "ann").ask(new Deposit(1)));
    assertThat(get(ring.node(0).store().get(RECORD)).text().orElseThrow())
        .contains("\"balance\":51", "\"tier\":\"gold\"");
  }

  @Test
  void commandThatThrowsFailsAlone() {
    get(account(0, "ann").ask(new Read()));
    KringleFuture<Long> before = account(0, "ann").ask(new Deposit(1));
    KringleFuture<Void> thrown = account(0, "ann").tell(new Transfer("bob", 1, true));
    KringleFuture<Long> after = account(0, "ann").ask(new Deposit(2));
    assertFails(Kind.REFUSED, thrown).withMessageContaining("changed my mind");
    assertThat(List.of(get(before), get(after))).containsExactly(1L, 3L);
    run(5);
    assertThat(stored(0, "bob")).isEmpty();
  }

  @Test
  void idempotencyKeyOutlivesTheCallerAndTheActivation() {
    CallOptions once = CallOptions.timeout("5s").idempotencyKey("order-1");
    assertThat(get(account(0, "ann").ask(new Withdraw(5), once))).isEqualTo(-1);
    get(account(0, "ann").ask(new Deposit(9)));
    run(60);
    assertThat(get(account(1, "ann").ask(new Withdraw(5), once))).isEqualTo(-1);
    run(610);
    assertThat(get(account(1, "ann").ask(new Withdraw(5), once))).isEqualTo(5);
  }

  @Test
  void badInputGetsANamedErrorAndChangesNothing() {
    KringleEntities entities = ring.node(0).entities();
    assertFails(
            Kind.NO_SERVICE,
            entities.of(EntityType.of("cart", Long.class, Long.class)).ref("a").ask(1L))
        .withMessageContaining("'cart'");
    EntityRef<String, Long> mistyped =
        entities.of(EntityType.of("account", String.class, Long.class)).ref("ann");
    assertFails(Kind.INVALID, mistyped.ask("hello"));
    assertFails(Kind.TOO_LARGE, mistyped.ask("x".repeat(EntityType.MAX_VALUE_BYTES)));
    assertFails(Kind.INVALID, account(0, "").ask(new Read()));
    assertFails(Kind.TOO_LARGE, account(0, "ann").tell(new Grow(40_000)))
        .withMessageContaining("the state");
    assertFails(Kind.REFUSED, account(0, "ann").ask(new Grow(1))).withMessageContaining("tell");
    assertThat(stored(0, "ann")).isEmpty();
  }

  @Test
  void unreadableStateIsKeptUntilItIsRepaired() {
    get(ring.node(0).store().put(RECORD, "[]"));
    assertFails(Kind.REFUSED, account(0, "ann").ask(new Deposit(1)))
        .withMessageContaining("repair");
    assertThat(get(ring.node(0).store().get(RECORD)).text()).contains("[]");
    get(ring.node(0).store().delete(RECORD));
    assertThat(get(account(0, "ann").ask(new Deposit(1)))).isEqualTo(1);
  }

  private EntityRef<Integer, String> padded() {
    EntityType<Integer, String> type = EntityType.of("padded", Integer.class, String.class);
    for (int node = 0; node < 3; node++) {
      ring.node(node)
          .entities()
          .register(
              DurableEntity.of(
                  type,
                  Integer.class,
                  0,
                  (count, size, effect) ->
                      effect
                          .persist(count + 1)
                          .startTimer("t", Duration.ofDays(1), 0)
                          .reply(count + " ".repeat(size))));
    }
    return ring.node(0).entities().of(type).ref("a");
  }

  @Test
  void largeRepliesSlowPipelinedCommandsWithoutFailingThem() {
    EntityRef<Integer, String> padded = padded();
    List<KringleFuture<String>> calls =
        IntStream.range(0, 30).mapToObj(i -> padded.ask(100_000)).toList();
    assertThat(calls.stream().map(call -> Integer.valueOf(get(call).strip())))
        .isEqualTo(IntStream.range(0, 30).boxed().toList());
  }

  @Test
  void largeRepliesToIdempotencyKeysSlowCommandsWithoutFailingThem() {
    EntityRef<Integer, String> padded = padded();
    CallOptions options = CallOptions.timeout("5s");
    IntStream.range(0, 12)
        .mapToObj(i -> padded.ask(120_000, options.idempotencyKey("k" + i)))
        .toList()
        .forEach(this::get);
    assertThat(get(padded.ask(120_000, options.idempotencyKey("k1")))).startsWith("1 ");
    assertThat(get(padded.ask(120_000))).startsWith("12 ");
  }

  @Test
  void callerLearnsWhyTheStoreRefusesTheState() {
    get(account(0, "ann").ask(new Deposit(1)));
    IntStream.range(0, 3)
        .forEach(node -> RingInspector.disk(ring, node).spaceLevel(SpaceLevel.LOW));
    run(3);
    assertFails(Kind.UNAVAILABLE, account(other("ann"), "ann").ask(new Deposit(1)))
        .withMessageContaining("store.reserve");
  }

  @Test
  void handlerThatWaitsForItselfTimesOutAndIsReportedWhileOthersGoOn() {
    EntityType<Boolean, Boolean> type = EntityType.of("cycle", Boolean.class, Boolean.class);
    for (int node = 0; node < 3; node++) {
      KringleEntities entities = ring.node(node).entities();
      entities.register(
          DurableEntity.of(
              type,
              Integer.class,
              0,
              (state, waits, effect) ->
                  effect.reply(waits && entities.of(type).ref(effect.key()).ask(false).await())));
    }
    Entities<Boolean, Boolean> cycles = ring.node(0).entities().of(type);
    KringleFuture<Boolean> blocked = cycles.ref("a").ask(true, CallOptions.timeout("30s"));
    run(6);
    assertThat(get(cycles.ref("b").ask(false))).isFalse();
    assertThat(IntStream.range(0, 3).boxed().flatMap(node -> warnings(node).stream()))
        .anyMatch(line -> line.contains("waiting for their handlers"));
    assertFails(Kind.REFUSED, blocked).withMessageContaining("did not respond");
  }

  @Test
  void fullMailboxRejectsWithoutEffect() {
    int caller = other("ann");
    get(account(caller, "ann").ask(new Read()));
    List<KringleFuture<Long>> calls = new ArrayList<>();
    for (int i = 0; i < 1_030; i++) {
      calls.add(account(caller, "ann").ask(new Read()));
    }
    assertFails(Kind.OVERLOADED, calls.get(1_029))
        .matches(failure -> failure.retryAfter().isPresent());
    assertThat(get(calls.get(1_000))).isZero();
  }

  @Test
  void manyKeysStayWithinTheLimitAndIdleEntitiesArePassivated() {
    for (int i = 0; i < 400; i++) {
      get(account(0, "key-" + i).ask(new Read()));
    }
    int busiest =
        IntStream.range(0, 3)
            .filter(node -> metric(node, "activations_total") > 100)
            .findFirst()
            .orElseThrow();
    assertThat(metric(busiest, "active")).isEqualTo(50);
    assertThat(get(ring.node(0).store().get("entity.account/key-7")).version()).isZero();
    run(21);
    assertThat(metric(busiest, "active")).isZero();
  }

  @Test
  void rollingRestartFailsNoCommand() {
    int client = addClient();
    List<KringleFuture<Long>> calls = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      for (boolean isStop : List.of(true, false)) {
        if (!isStop) {
          ring.restart(node);
        }
        KringleFuture<?> step = isStop ? ring.stop(node) : ring.joined(node);
        while (!step.toCompletableFuture().isDone()) {
          calls.addAll(deposit(client, calls.size() + 1, calls.size() + 1));
          run(0.02);
        }
      }
      run(5);
    }
    calls.forEach(this::get);
    assertThat(stored(client, "ann").orElseThrow().deposits()).isEqualTo(upTo(calls.size()));
  }
}
