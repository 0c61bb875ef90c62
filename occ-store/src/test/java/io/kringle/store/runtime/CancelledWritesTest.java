package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.StoreWrite;
import io.kringle.Update;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Cancels each kind of write at every stage of its way. */
final class CancelledWritesTest {
  private static final Duration SETTLE = Duration.ofSeconds(1);
  private static final byte[] NEW = {'2'};

  interface Write extends BiFunction<KringleStore, String, KringleFuture<?>> {}

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final KringleStore store = ring.node(0).store();

  @AfterEach
  void close() {
    ring.close();
  }

  static Stream<Named<Write>> writes() {
    return Stream.of(
        Named.of("put", (store, key) -> store.put(key, NEW)),
        Named.of("putAll", (store, key) -> store.putAll(Map.of(key, NEW))),
        Named.of("increment", (store, key) -> store.increment(key, 1)),
        Named.of("deleteByPrefix", KringleStore::deleteByPrefix),
        Named.of("update", (store, key) -> store.update(key, old -> Update.set(NEW))),
        Named.of(
            "update of a map",
            (store, key) ->
                store.map("m", Integer.class).update(key.substring(2), old -> Update.set(2))),
        Named.of(
            "commit", (store, key) -> store.commit(Map.of(), List.of(StoreWrite.put(key, NEW)))),
        Named.of(
            "transact",
            (store, key) ->
                store.transact(tx -> {
                  tx.get(key);
                  tx.put(key, NEW);
                  tx.put("other/" + key, NEW);
                })),
        Named.of(
            "get and put",
            (store, key) ->
                store
                    .get(key)
                    .thenCompose(old -> store.putIfVersion(key, NEW, old.version()))
                    .thenApply(result -> result)));
  }

  @ParameterizedTest
  @MethodSource("writes")
  void takesEffectAndSucceedsUnlessCancelReturnsTrue(Write write) {
    Set<Boolean> outcomes = new HashSet<>();
    for (long micros = 0; micros < 100_000; micros = 3 * micros / 2 + 10) {
      String key = "m/" + micros + "/key";
      long before = store.put(key, "1").await().version();
      CompletableFuture<?> call = write.apply(store, key).toCompletableFuture();
      if (micros > 0) {
        ring.run(Duration.ofNanos(1_000 * micros));
      }
      boolean isCancelled = call.cancel(true);
      ring.run(SETTLE);

      outcomes.add(isCancelled);
      assertThat(store.get(key).await().version() == before)
          .as("unchanged, with a cancellation after %d µs", micros)
          .isEqualTo(isCancelled);
      assertThat(call.state())
          .isEqualTo(
              isCancelled ? CompletableFuture.State.CANCELLED : CompletableFuture.State.SUCCESS);
    }
    assertThat(outcomes).containsExactlyInAnyOrder(true, false);
  }

  @Test
  void aTransactionCanBeCancelledAgainAfterAConflict() {
    AtomicInteger runs = new AtomicInteger();
    AtomicBoolean isCancelled = new AtomicBoolean();
    CompletableFuture<CompletableFuture<?>> call = new CompletableFuture<>();
    call.complete(
        store
            .transact(tx -> {
              tx.get("key");
              if (runs.incrementAndGet() == 1) {
                store.put("key", "other").await();
              } else {
                isCancelled.set(call.join().cancel(false));
              }
              tx.put("key", "own");
            })
            .toCompletableFuture());
    ring.run(SETTLE);

    assertThat(isCancelled).isTrue();
    assertThat(store.get("key").await().text()).contains("other");
  }
}
