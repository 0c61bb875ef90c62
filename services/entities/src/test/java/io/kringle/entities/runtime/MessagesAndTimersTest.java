package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.entities.runtime.Accounts.Account;
import io.kringle.entities.runtime.Accounts.Cancel;
import io.kringle.entities.runtime.Accounts.Close;
import io.kringle.entities.runtime.Accounts.Deposit;
import io.kringle.entities.runtime.Accounts.Read;
import io.kringle.entities.runtime.Accounts.Schedule;
import io.kringle.entities.runtime.Accounts.Transfer;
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
final class MessagesAndTimersTest extends AccountRing {
  private void restartAll() {
    IntStream.range(0, 3).forEach(ring::crash);
    IntStream.range(0, 3).forEach(ring::restart);
    IntStream.range(0, 3).forEach(node -> get(ring.joined(node)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ann", "bob"})
  void messagesArriveOnceAndInOrderWhenAHostDies(String victim) {
    int dying = owner(victim);
    int caller = other(victim);
    List<KringleFuture<Void>> calls = new ArrayList<>();
    for (int amount = 1; amount <= 80; amount++) {
      calls.add(account(caller, "ann").tell(new Transfer("bob", amount, false)));
      run(0.001);
      if (amount == 60) {
        ring.crash(dying);
      }
    }
    calls.forEach(this::get);
    run(15);
    assertThat(stored(caller, "bob").orElseThrow().deposits())
        .isEqualTo(LongStream.rangeClosed(1, 80).boxed().toList());
    assertThat(balance(caller, "ann")).isEqualTo(-balance(caller, "bob"));
  }

  @Test
  void entitySendsMessagesToItself() {
    get(account(0, "ann").tell(new Transfer("ann", 3, false)));
    run(0.5);
    assertThat(stored(0, "ann")).contains(new Account(0, List.of(3L)));
  }

  @Test
  void failingMessageWaitsForItsHandlerAcrossRestartsAndIsReported() {
    accounts.isBroken = true;
    get(account(0, "ann").tell(new Transfer("bob", 3, false)));
    run(5);
    assertThat(actions(owner("ann"))).anyMatch(line -> line.contains("deposits are broken"));
    run(700);
    restartAll();
    accounts.isBroken = false;
    run(80);
    assertThat(balance(0, "bob")).isEqualTo(3);
    assertThat(actions(owner("ann"))).noneMatch(line -> line.contains("stuck"));
  }

  @Test
  void fullOutboxRejectsCommandsUntilItDrains() {
    String receiver = "b".repeat(500);
    accounts.isBroken = true;
    List<KringleFuture<Void>> calls =
        IntStream.range(0, 400)
            .mapToObj(i -> account(0, "ann").tell(new Transfer(receiver, 1, false)))
            .toList();
    assertFails(Kind.OVERLOADED, calls.get(399)).withMessageContaining("undelivered messages");
    accounts.isBroken = false;
    run(10);
    get(account(0, "ann").tell(new Transfer(receiver, 1, false)));
    run(1);
    long accepted =
        calls.stream()
            .filter(call -> !call.toCompletableFuture().isCompletedExceptionally())
            .count();
    assertThat(balance(0, receiver)).isEqualTo(accepted + 1).isEqualTo(-balance(0, "ann"));
  }

  @Test
  void receiverForgetsItsSenders() {
    // More senders than the receiver could remember at once.
    for (int i = 0; i < 600; i++) {
      get(account(0, i + "s".repeat(500)).tell(new Transfer("bob", 1, false)));
    }
    run(5);
    assertThat(balance(0, "bob")).isEqualTo(600);
  }

  @Test
  void timerWakesAPassivatedEntityOnTime() {
    get(account(0, "ann").tell(new Schedule(60_000, 7)));
    run(59.8);
    assertThat(metric(owner("ann"), "active")).isZero();
    assertThat(balance(0, "ann")).isZero();
    run(0.4);
    assertThat(balance(0, "ann")).isEqualTo(7);
    run(120);
    assertThat(balance(0, "ann")).isEqualTo(7);
  }

  @Test
  void timerOfAnEntityWithoutStateSurvivesRestartsAndTombstoneCollection() {
    get(account(0, "ann").tell(new Schedule(Duration.ofMinutes(4).toMillis(), 7)));
    run(180);
    restartAll();
    run(40);
    assertThat(balance(0, "ann")).isZero();
    run(35);
    assertThat(balance(0, "ann")).isEqualTo(7);
  }

  @Test
  void timersAreReplacedAndCancelledByName() {
    get(account(0, "ann").tell(new Schedule(1_000, 1)));
    get(account(0, "ann").tell(new Schedule(2_000, 2)));
    get(account(0, "bob").tell(new Schedule(1_000, 1)));
    get(account(0, "bob").tell(new Cancel()));
    run(5);
    assertThat(List.of(balance(0, "ann"), balance(0, "bob"))).containsExactly(2L, 0L);
  }

  @Test
  void noCommandOvertakesATimerThatIsDue() {
    get(account(0, "ann").tell(new Schedule(0, 7)));
    assertThat(get(account(0, "ann").ask(new Read()))).isEqualTo(7);
  }

  @Test
  void failingTimerIsRetriedAndReported() {
    accounts.isBroken = true;
    get(account(0, "ann").tell(new Schedule(10, 7)));
    run(12);
    assertThat(actions(owner("ann"))).anyMatch(line -> line.contains("timer 'interest' fails"));
    accounts.isBroken = false;
    run(6);
    assertThat(balance(0, "ann")).isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(strings = {"effect", "store", "prefix"})
  void deletionCancelsTimers(String way) {
    get(account(0, "ann").tell(new Deposit(1)));
    get(account(0, "ann").tell(new Schedule(2_000, 7)));
    switch (way) {
      case "effect" -> get(account(0, "ann").tell(new Close()));
      case "store" -> get(ring.node(0).store().delete("entity.account/ann"));
      default -> get(ring.node(0).store().deleteByPrefix(Accounts.TYPE.storePrefix()));
    }
    run(5);
    assertThat(stored(0, "ann")).isEmpty();
    get(account(0, "ann").tell(new Schedule(1_000, 3)));
    run(2);
    assertThat(balance(0, "ann")).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "transaction", "expiry", "none"})
  void putThroughTheStoreKeepsTimersButRevivesNone(String deletion) {
    String key = "entity.account/ann";
    KringleStore store = ring.node(0).store();
    get(account(0, "ann").tell(new Deposit(1)));
    get(account(0, "ann").tell(new Schedule(2_000, 7)));
    String state = get(store.get(key)).text().orElseThrow();
    switch (deletion) {
      case "delete" -> get(store.delete(key));
      case "transaction" ->
          get(
              store.transact(transaction -> {
                transaction.delete(key);
                transaction.put("other", "1");
              }));
      case "expiry" -> get(store.expire(key, Duration.ofMillis(100)));
      default -> get(store.put(key, state));
    }
    run(0.2);

    get(store.put(key, state));

    int timers = deletion.equals("none") ? 1 : 0;
    assertThat(get(ring.node(0).entities().backlog("account", "ann")).timers()).hasSize(timers);
    run(5);
    assertThat(balance(0, "ann")).isEqualTo(1 + 7 * timers);
  }

  @Test
  void deletedEntityLeavesNothingBehind() {
    get(account(0, "ann").tell(new Transfer("bob", 1, false)));
    run(1);
    get(account(0, "bob").tell(new Close()));
    assertThat(stored(0, "bob")).isEmpty();
    run(14 * 60);
    assertThat(get(ring.node(0).store().get("entity.account/bob")).version()).isZero();
  }

  @Test
  void putThroughTheStoreMustLeaveRoomForTheOutbox() {
    accounts.isBroken = true;
    IntStream.range(0, 200)
        .mapToObj(i -> account(0, "ann").tell(new Transfer("b".repeat(500), 1, false)))
        .toList()
        .forEach(this::get);
    assertFails(
        Kind.TOO_LARGE, ring.node(0).store().put("entity.account/ann", new byte[890 * 1024]));
  }
}
