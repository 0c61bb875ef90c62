package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CacheOptions;
import io.kringle.KringleCache;
import io.kringle.KringleCaches;
import io.kringle.KringleCodec;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import io.kringle.caches.protocol.CacheLayout;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
final class LoaderTest extends CacheRing {

  /** The loads that have begun, in order. */
  private final List<CompletableFuture<String>> loads = new ArrayList<>();

  private CompletableFuture<String> begin() {
    loads.add(new CompletableFuture<>());
    return loads.getLast();
  }

  private CompletableFuture<String> call(KringleCache<String> cache) {
    CompletableFuture<String> result =
        cache.getAsync("apple", any -> begin()).toCompletableFuture();
    run(0.1);
    return result;
  }

  private List<CompletableFuture<String>> callEverywhere() {
    return IntStream.range(0, 9).mapToObj(caller -> call(cache(caller % 3))).toList();
  }

  private void finish(int load, String value) {
    loads.get(load).complete(value);
    run(0.1);
  }

  @Test
  void callersOnAllNodesShareOneLongLoad() {
    List<CompletableFuture<String>> callers = callEverywhere();
    run(40);
    finish(0, "5");

    assertThat(loads).hasSize(1);
    assertThat(callers).allSatisfy(caller -> assertThat(caller).isCompletedWithValue("5"));
    assertThat(get(cache(1).get("apple"))).contains("5");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aCancelledCallerDoesNotLoadAndTheNextCallerDoes(int node) {
    var _ = call(cache(0));
    call(cache(node)).cancel(false);
    CompletableFuture<String> patient =
        cache(node).get("apple", key -> "patient").toCompletableFuture();
    run(2);
    loads.get(0).completeExceptionally(new IllegalStateException("the database is down"));
    run(2);

    assertThat(loads).hasSize(1);
    assertThat(patient).isCompletedWithValue("patient");
  }

  @Test
  void aValueWithoutRoomStillReachesTheWaitingNodes() {
    List<CompletableFuture<String>> callers =
        List.of(call(cache(0)), call(cache(1)), call(cache(2)));
    String large = "x".repeat(BUDGET);
    finish(0, large);

    callers.forEach(caller -> assertThat(get(caller)).isEqualTo(large));
    assertThat(loads).hasSize(1);
    assertThat(get(cache(1).get("apple"))).isEmpty();
  }

  @Test
  void aTooLargeValueIsReturnedUnlessItWasInvalidated() {
    CompletableFuture<String> caller = call(cache(0));
    String large = "x".repeat(KringleCaches.MAX_VALUE_BYTES);
    get(cache(1).invalidate("apple"));
    finish(0, "old" + large);
    finish(1, "new" + large);

    assertThat(get(caller)).startsWith("new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoadThatBeganBeforeAnInvalidationIsNeitherStoredNorReturned(boolean isClear) {
    List<CompletableFuture<String>> callers = List.of(call(cache(0)), call(cache(0)));
    CompletionStage<?> invalidation = isClear ? cache(1).clear() : cache(1).invalidate("apple");
    get(invalidation);
    finish(0, "old");
    assertThat(get(cache(2).get("apple"))).isEmpty();

    finish(1, "new");
    assertThat(callers).allSatisfy(caller -> assertThat(caller).isCompletedWithValue("new"));
  }

  @Test
  void aPutDuringALoadWins() {
    List<CompletableFuture<String>> callers = callEverywhere();
    get(cache(1).put("apple", "new"));
    finish(0, "old");

    assertThat(callers).allSatisfy(caller -> assertThat(caller).isCompletedWithValue("new"));
  }

  @Test
  void aCallGivesUpIfEachOfItsLoadsIsInvalidated() {
    CompletableFuture<String> caller = call(cache(0));
    for (int load = 0; load < KringleCache.MAX_LOADS; load++) {
      get(cache(1).invalidate("apple"));
      finish(load, "old");
    }

    assertFails(Kind.RETRIES_EXHAUSTED, caller);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void anotherNodeTakesOverFromADeadLoader(int distanceFromLeader) {
    get(cache(0).get("apple"));
    int loader = (leaderWithMisses() + distanceFromLeader) % 3;
    assertThat(call(cache(loader))).isNotDone();
    CompletableFuture<String> waiter = call(cache((loader + 1) % 3));

    ring.crash(loader);
    ring.await(() -> loads.size() == 2, KringleCache.TAKEOVER_DELAY.plusSeconds(1));
    finish(1, "5");
    assertThat(get(waiter)).isEqualTo("5");
  }

  @Test
  void aFailedLoaderFailsOnlyItsOwnCaller() {
    List<CompletableFuture<String>> callers = callEverywhere();
    InterruptedException interrupt = new InterruptedException();
    loads.get(0).completeExceptionally(interrupt);
    run(0.1);
    finish(1, "5");

    assertFails(Kind.REFUSED, callers.get(0)).havingRootCause().isSameAs(interrupt);
    assertThat(callers.subList(1, 9))
        .allSatisfy(caller -> assertThat(caller).isCompletedWithValue("5"));
    assertFails(Kind.REFUSED, cache(0).get("pear", key -> null)).withMessageContaining("null");
  }

  @Test
  void aServiceExceptionOfALoaderReachesItsCaller() {
    ServiceException error = new ServiceException("unknown-product");
    KringleCache.Loader<String> loader =
        key -> {
          throw error;
        };

    for (KringleFuture<String> call :
        List.of(
            cache(0).get("apple", loader),
            cache(0).getAsync("pear", key -> CompletableFuture.<String>failedFuture(error)))) {
      assertFails(Kind.SERVICE_ERROR, call)
          .isInstanceOfSatisfying(
              ServiceException.class, thrown -> assertThat(thrown.code()).isEqualTo(error.code()));
    }
    assertThat(get(cache(1).get("apple", key -> "5"))).isEqualTo("5");
  }

  @Test
  void aHangingLoaderLosesItsTurnAtItsTimeout() {
    CacheOptions impatient = CacheOptions.DEFAULT.withLoadTimeout(Duration.ofSeconds(3));
    CompletableFuture<String> hanging = call(cache(0, "prices", impatient));
    CompletableFuture<String> waiter = call(cache(0));

    assertFails(Kind.TIMEOUT, hanging);
    run(0.1);
    finish(0, "late");
    finish(1, "5");
    assertThat(get(waiter)).isEqualTo("5");
  }

  @Test
  void aLoadThatNeedsItsOwnKeyFailsAtOnce() {
    KringleCache<String> cache = cache(0);
    Duration start = ring.now();

    assertFails(
            Kind.REFUSED,
            cache.get("a", a -> cache.get("b", b -> cache.get("a", again -> "5").await()).await()))
        .withStackTraceContaining("needs its own value");
    assertThat(ring.now().minus(start)).isLessThan(Duration.ofSeconds(1));
    assertThat(get(cache.get("a", a -> "6"))).isEqualTo("6");
  }

  @Test
  void nestedLoadsDoNotWaitForTheThreadsOfTheirCallers() {
    KringleCache<String> cache = cache(0);
    List<KringleFuture<String>> callers =
        IntStream.range(0, 100)
            .mapToObj(n -> cache.get("a" + n, a -> cache.get("b" + n, b -> "5").await()))
            .toList();

    callers.forEach(caller -> assertThat(get(caller)).isEqualTo("5"));
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.5})
  void aQueuedLoadStartsWhenTheLoadersAheadOfItNeedItsValue(double secondsQueued) {
    KringleCache<String> cache = cache(0);
    KringleFuture<String> gate =
        cache(1, "gate", CacheOptions.DEFAULT).getAsync("open", any -> begin());
    List<KringleFuture<String>> callers =
        IntStream.range(0, 100)
            .mapToObj(n -> cache.get("a" + n, a -> cache.get(gate.await(), b -> "5").await()))
            .toList();
    run(1);
    KringleFuture<String> queued = cache.get("b", b -> "5");
    run(secondsQueued);

    finish(0, "b");
    run(1);

    assertThat(queued.toCompletableFuture()).isCompletedWithValue("5");
    callers.forEach(caller -> assertThat(get(caller)).isEqualTo("5"));
  }

  @Test
  void aValueThatCannotBeSerializedFailsItsCallerAtOnce() {
    KringleCodec overflowing =
        new KringleCodec() {
          @Override
          public byte[] encode(Object value, Type type) {
            throw new StackOverflowError();
          }

          @Override
          public Object decode(byte[] bytes, Type type) {
            return List.of();
          }
        };
    CacheOptions options = CacheOptions.DEFAULT.withCodec(overflowing);

    assertFails(
        Kind.REFUSED,
        ring.node(0).caches().cache("prices", List.class, options).get("apple", key -> List.of()));
  }

  @Test
  void loadsBeyondTheMemoryOfAShardWaitForTheirTurn() {
    KringleCache<String> cache = cache(0);
    List<KringleFuture<String>> callers =
        IntStream.iterate(0, n -> n + 1)
            .mapToObj(n -> n + "k".repeat(790))
            .filter(key -> CacheLayout.SHARDS.of("e/prices/" + key) == 0)
            .limit(60)
            .map(key -> cache.getAsync(key, any -> begin()))
            .toList();
    run(1);

    assertThat(loads).hasSizeBetween(1, callers.size() - 1);
    for (int load = 0; load < callers.size(); load++) {
      int next = load;
      ring.await(() -> loads.size() > next, Duration.ofSeconds(2));
      loads.get(load).complete("5");
    }
    callers.forEach(caller -> assertThat(get(caller)).isEqualTo("5"));
  }
}
