package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.CommitResult;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.NearCacheOptions;
import io.kringle.ServiceException;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.Transaction;
import io.kringle.TransactionalMap;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions through the Java API. */
@Tag("long")
final class TransactionsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final byte[] ONE = {'1'};

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private final KringleStore store = ring.node(0).store();
  private final KringleStore other = ring.node(1).store();
  private final KringleMap<Integer> accounts = store.map("accounts", Integer.class);
  private final AtomicInteger runs = new AtomicInteger();

  /** The class of an application that does not know the field {@code email} yet. */
  public record User(String name) {}

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private static ThrowableAssertAlternative<KringleException> assertFails(
      Kind kind, KringleFuture<?> call) {
    return assertThatExceptionOfType(KringleException.class)
        .isThrownBy(call::await)
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }

  private String text(String key) {
    return other.get(key).await().text().orElse("none");
  }

  private static List<String> keys(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  private KringleFuture<Void> transfer(KringleStore via, int from, int to) {
    return via.transact(tx -> {
      TransactionalMap<Integer> balances = tx.map(accounts);
      balances.update("" + from, old -> Update.set(old.orElse(0) - 1));
      balances.update("" + to, old -> Update.set(old.orElse(0) + 1));
    });
  }

  @Test
  void clientSeesItsOwnWritesAndCommitsThemTogether() {
    KringleStore client = ring.node(ring.addClient()).store();
    store.put("gone", "x").await();

    List<String> seen =
        client
            .transactAndGet(tx -> {
              tx.put("a", "1");
              tx.put("b", tx.get("a").text().orElseThrow() + "2");
              tx.delete("gone");
              tx.delete("never");
              return tx.getAll(List.of("b", "gone")).stream()
                  .map(entry -> entry.text().orElse("none"))
                  .toList();
            })
            .await();

    assertThat(seen).containsExactly("12", "none");
    assertThat(List.of(text("a"), text("b"), text("gone"))).containsExactly("1", "12", "none");
    assertThat(store.get("never").await().version()).isZero();
  }

  @Test
  void functionRunsAgainAfterAKeyThatItOnlyReadHasChanged() {
    store
        .transact(tx -> {
          tx.put("copy", tx.get("source").text().orElse("none"));
          if (runs.incrementAndGet() == 1) {
            other.put("source", "new").await();
          }
        })
        .await();

    assertThat(text("copy")).isEqualTo("new");
    assertThat(ring.node(0).metrics().await())
        .contains(
            "kringle_transactions_conflicts_total 1", "kringle_transactions_committed_total 1");
  }

  @Test
  void exceptionReachesTheCallerOnlyAfterConsistentReads() {
    KringleFuture<Void> call =
        store.transact(tx -> {
          boolean hasA = tx.get("a").isPresent();
          if (runs.incrementAndGet() == 1) {
            other
                .commit(Map.of(), List.of(StoreWrite.put("a", ONE), StoreWrite.put("b", ONE)))
                .await();
          }
          tx.put("c", "x");
          throw new IllegalStateException(hasA == tx.get("b").isPresent() ? "consistent" : "torn");
        });

    assertFails(Kind.REFUSED, call).havingCause().withMessage("consistent");
    assertThat(text("c")).isEqualTo("none");
  }

  @Test
  void serviceExceptionIsPassedOn() {
    assertFails(
        Kind.SERVICE_ERROR,
        store.transact(tx -> {
          throw new ServiceException("no-funds");
        }));
  }

  @Test
  void commitReportsTheFailedConditionsAndWritesNothing() {
    store.put("a", "x").await();
    Map<String, WriteCondition> conditions =
        Map.of("a", WriteCondition.version(1), "b", WriteCondition.PRESENT);
    List<StoreWrite> writes =
        List.of(StoreWrite.put("c", ONE), StoreWrite.delete("a"), StoreWrite.delete("d"));

    CommitResult failed = store.commit(conditions, writes).await();
    assertThat(failed.failed()).extracting(StoreEntry::key).containsExactly("b");
    assertThat(text("c")).isEqualTo("none");

    store.put("b", "x").await();
    CommitResult done = store.commit(conditions, writes, List.of("a")).await();
    assertThat(done.committed()).isTrue();
    assertThat(done.reads().get(0).text()).contains("x");
    assertThat(done.writes())
        .containsExactly(
            new WriteResult(true, 1, true, true),
            new WriteResult(true, 2, false, false),
            new WriteResult(false, 0, false, false));
  }

  @Test
  void writesSetKeepOrRemoveTheExpiry() {
    store.put("kept", "x", MINUTE).await();
    store.put("removed", "x", MINUTE).await();

    store
        .transact(tx -> {
          tx.update("kept", old -> Update.set(ONE));
          tx.put("removed", ONE);
          tx.put("set", ONE, MINUTE);
          tx.update("set", old -> Update.set(ONE));
        })
        .await();
    assertThat(List.of(text("kept"), text("set"))).containsOnly("1");
    ring.run(MINUTE);

    assertThat(List.of(text("kept"), text("removed"), text("set")))
        .containsExactly("none", "1", "none");
  }

  @Test
  void oneFencedKeyFailsTheWholeTransaction() {
    store.raiseFence("accounts/2", 5).await();

    assertFails(Kind.FENCED, transfer(store.guardedBy(4), 1, 2));
    assertThat(text("accounts/1")).isEqualTo("none");
    transfer(store.guardedBy(6), 1, 2).await();
    assertThat(store.get("accounts/2").await().fence()).hasValue(6);
  }

  @Test
  void mapKeepsUnknownFields() {
    store.put("users/ann", "{\"name\":\"a\",\"email\":\"e\"}").await();
    KringleMap<User> users = store.map("users", User.class);

    store.transact(tx -> tx.map(users).update("ann", old -> Update.set(new User("b")))).await();

    assertThat(text("users/ann")).contains("\"b\"", "email");
  }

  @Test
  void nearCacheNeverServesAValueOlderThanItsOwnTransaction() {
    try (KringleStore.Cached cache = store.nearCache(NearCacheOptions.DEFAULT)) {
      ring.run(Duration.ofSeconds(3));
      cache.put("accounts/1", "5").await();

      transfer(cache, 1, 2).await();

      assertThat(cache.get("accounts/1").await().text()).contains("4");
    }
  }

  @Test
  void incrementsAndTransactionsLoseNoUpdate() {
    List<KringleFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      calls.add(transfer(ring.node(i % 3).store(), 1, 2));
      calls.add(other.increment("accounts/2", 1));
      ring.run(Duration.ofMillis(20));
    }
    calls.forEach(KringleFuture::await);

    assertThat(List.of(text("accounts/1"), text("accounts/2"))).containsExactly("-30", "60");
  }

  @Test
  void burstOnFewKeysNeedsFewRepetitions() {
    List<KringleFuture<Void>> calls = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      List<String> keys = List.of("" + i % 4, "" + (i + 1) % 4);
      calls.add(
          ring.node(i % 3)
              .store()
              .transact(tx -> {
                runs.incrementAndGet();
                tx.getAll(keys)
                    .forEach(entry -> tx.put(entry.key(), entry.text().orElse("") + "x"));
              }));
    }
    calls.forEach(KringleFuture::await);

    assertThat(text("0")).hasSize(30);
    assertThat(runs.get()).isLessThan(180);
  }

  @Test
  void nestedTransactionIsRejected() {
    KringleFuture<Void> outer = store.transact(tx -> transfer(store, 1, 2).await());

    assertFails(Kind.REFUSED, outer).withMessageContaining("within the function of another");
  }

  @Test
  void laterUnguardedWriteKeepsTheTokenOfAnEarlierOne() {
    store.raiseFence("accounts/1", 10).await();

    assertFails(
        Kind.FENCED,
        store.transact(tx -> {
          tx.map(accounts.guardedBy(5)).put("1", 1);
          tx.map(accounts).update("1", old -> Update.set(old.orElseThrow() + 1));
        }));
  }

  @Test
  void smallWritersDoNotStarveALargeTransaction() {
    AtomicBoolean isOver = new AtomicBoolean();
    for (int i = 0; i < 12; i++) {
      int key = i;
      KringleStore via = ring.node(i % 3).store();
      repeat(
          () ->
              key % 3 == 0
                  ? via.increment("accounts/" + key, 1)
                  : transfer(via, key, (key + 1) % 12),
          isOver);
    }
    ring.run(Duration.ofSeconds(1));

    store
        .transact(tx -> {
          runs.incrementAndGet();
          tx.map(accounts).getAll(keys(Transaction.MAX_KEYS));
          ring.node(0).clock().sleep(Duration.ofMillis(300));
          keys(Transaction.MAX_KEYS).forEach(key -> tx.map(accounts).put(key, 0));
        })
        .await();
    isOver.set(true);

    assertThat(runs.get()).isBetween(2, 5);
  }

  private static void repeat(Supplier<KringleFuture<?>> call, AtomicBoolean isOver) {
    if (!isOver.get()) {
      var _ = call.get().thenRun(() -> repeat(call, isOver));
    }
  }

  @Test
  void clientThatStopsRightAfterItsCommitBlocksNoKey() {
    int client = ring.addClient();
    transfer(ring.node(client).store(), 1, 2).await();
    ring.stop(client).await();

    assertThat(store.get("accounts/1").await(Duration.ofSeconds(1)).text()).contains("-1");
  }

  private void assertRejected(Kind kind, String reason, Consumer<Transaction> misuse) {
    assertFails(
            kind,
            store.transact(tx -> {
              tx.put("0", "x");
              assertThatExceptionOfType(KringleException.class).isThrownBy(() -> misuse.accept(tx));
            }))
        .withMessageContaining(reason);
    assertThat(text("0")).isEqualTo("none");
  }

  @Test
  void misuseFailsTheTransactionEvenIfTheFunctionCatchesIt() {
    byte[] largest = new byte[Transaction.MAX_VALUE_BYTES];

    assertRejected(Kind.INVALID, "more than 64 keys", tx -> tx.getAll(keys(65)));
    assertRejected(Kind.INVALID, "reserved", tx -> tx.put(Names.INTERNAL + "x", "x"));
    assertRejected(Kind.INVALID, "reserved", tx -> tx.get(Names.RESERVED));
    assertRejected(Kind.INVALID, "time to live", tx -> tx.put("a", ONE, Duration.ZERO));
    assertRejected(
        Kind.TOO_LARGE, "in a transaction", tx -> tx.put("a", new byte[largest.length + 1]));
    assertRejected(Kind.TOO_LARGE, "exceed", tx -> keys(64).forEach(key -> tx.put(key, largest)));
  }

  @Test
  void malformedCommitIsRejected() {
    StoreWrite write = StoreWrite.put("a", ONE);

    assertFails(Kind.INVALID, store.transact(tx -> {})).withMessageContaining("no key");
    assertFails(Kind.INVALID, store.commit(Map.of(), List.of())).withMessageContaining("no key");
    assertFails(Kind.INVALID, store.commit(Map.of(), List.of(write, write)))
        .withMessageContaining("twice");
    assertFails(Kind.INVALID, store.commit(Map.of(), List.of(write), keys(64)))
        .withMessageContaining("64 keys");
    assertThat(text("a")).isEqualTo("none");
  }

  @Test
  void oldAndNewValueMustFitOneRecord() {
    store.put("b", new byte[900 * 1024]).await();
    List<StoreWrite> writes =
        List.of(StoreWrite.put("a", ONE), StoreWrite.put("b", new byte[100 * 1024]));

    assertFails(Kind.TOO_LARGE, store.commit(Map.of(), writes)).withMessageContaining("together");
    assertThat(text("a")).isEqualTo("none");
  }

  @Test
  void transactionCannotBeUsedAfterItsFunctionHasReturned() {
    Transaction leaked =
        store
            .transactAndGet(tx -> {
              tx.get("a");
              return tx;
            })
            .await();

    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> leaked.put("a", "x"))
        .withMessageContaining("only within its function");
  }

  @Test
  void functionThatOutlastsTheTimeLimitWritesNothing() {
    KringleFuture<Void> call =
        store.transact(tx -> {
          tx.put("a", "x");
          ring.node(0).clock().sleep(MINUTE);
        });

    assertFails(Kind.UNAVAILABLE, call).withMessageContaining("time limit");
    ring.run(MINUTE);
    assertThat(text("a")).isEqualTo("none");
  }
}
