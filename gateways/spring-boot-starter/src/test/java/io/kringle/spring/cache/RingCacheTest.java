package io.kringle.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleCaches;
import io.kringle.KringleException;
import io.kringle.node.spi.json.DefaultMapper;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueRetrievalException;
import org.springframework.cache.CacheManager;

/** Runs two clients of a simulated ring. The test's thread is the caller of the cached methods. */
@Tag("long")
final class RingCacheTest {
  private static final String TOO_LARGE = "x".repeat(KringleCaches.MAX_VALUE_BYTES);

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final AtomicInteger runs = new AtomicInteger();
  private SimulatedRing<Kringle> ring;
  private Cache cache;
  private Cache other;

  @BeforeEach
  void start() {
    ring = SimulatedRing.builder().seed(1).nodes(1).start();
    ring.addClient();
    ring.addClient();
    run(5);
    cache = manager(1, Map.of()).getCache("c");
    other = manager(2, Map.of()).getCache("c");
  }

  @AfterEach
  void stop() {
    Thread.interrupted();
    ring.close();
  }

  private CacheManager manager(int node, Map<String, String> properties) {
    return new KringleCacheManager(
        ring.node(node).caches(),
        ring.node(node).clock(),
        DefaultMapper.INSTANCE,
        new Binder(new MapConfigurationPropertySource(properties))
            .bindOrCreate("", KringleCacheProperties.class),
        new CachedMethods(),
        Optional.of(meters));
  }

  private void run(int seconds) {
    ring.run(Duration.ofSeconds(seconds));
  }

  private double failures() {
    return meters.get("cache.failures").tag("cache", "c").functionCounter().count();
  }

  /** Starts a load of the key on the other node, which ends with the returned future. */
  private CompletableFuture<Object> loadElsewhere(Object key) {
    CompletableFuture<Object> value = new CompletableFuture<>();
    var _ = other.retrieve(key, () -> value);
    run(1);
    return value;
  }

  private <T> T counted(T value) {
    runs.incrementAndGet();
    return value;
  }

  @Test
  void aLoadThatWasEvictedRunsAgainOnTheCallersThread() {
    Thread caller = Thread.currentThread();
    Integer value =
        cache.get(
            "k",
            () -> {
              assertThat(Thread.currentThread()).isSameAs(caller);
              if (runs.incrementAndGet() < 3) {
                other.evict("k");
              }
              return runs.get();
            });

    assertThat(value).isEqualTo(3);
    assertThat(other.get("k", () -> -1)).isEqualTo(3);
  }

  @Test
  void aLoadThatIsAlwaysEvictedGivesWayToARunWithoutTheCache() {
    Integer value = cache.get("k", () -> other.invalidate() ? -1 : runs.incrementAndGet());

    assertThat(value).isEqualTo(KringleCache.MAX_LOADS + 1);
    assertThat(other.get("k")).isNull();
    assertThat(failures()).isEqualTo(1);
  }

  @Test
  void anEvictedLoadRunsAgainEvenIfItsValueCannotBeStored() {
    for (Object unstorable : List.of(TOO_LARGE, new File("/"))) {
      runs.set(0);
      Object value =
          cache.get(
              "k",
              () -> runs.incrementAndGet() == 1 && !other.evictIfPresent("k") ? unstorable : "new");

      assertThat(value).isEqualTo("new");
      other.evict("k");
    }
  }

  @Test
  void aCallerOnAnotherNodeWaitsForTheLoad() {
    CompletableFuture<Object> slow = loadElsewhere("k");
    CompletableFuture<String> waiting =
        cache.retrieve("k", () -> CompletableFuture.completedFuture(counted("own")));
    run(20);
    slow.complete("shared");
    run(1);

    assertThat(cache.get("k", () -> counted("own"))).isEqualTo("shared");
    Await.await().until(waiting::isDone);
    assertThat(waiting).isCompletedWithValue("shared");
    assertThat(runs).hasValue(0);
  }

  @Test
  void anInterruptedWaiterNeitherRunsLaterNorKeepsTheLease() {
    CompletableFuture<Object> slow = loadElsewhere("k");
    Duration before = ring.now();

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> cache.get("k", () -> counted("late")))
        .hasRootCauseInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isTrue();
    run(1);
    slow.completeExceptionally(new IOException());
    run(1);

    assertThat(other.get("k", () -> "next")).isEqualTo("next");
    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(3));
    assertThat(runs).hasValue(0);
  }

  @Test
  void theMethodsExceptionAndInterruptReachItsCaller() {
    IOException thrown = new IOException();
    assertThatThrownBy(() ->
            cache.get(
                "k",
                () -> {
                  Thread.currentThread().interrupt();
                  throw thrown;
                }))
        .isInstanceOf(ValueRetrievalException.class)
        .cause()
        .isSameAs(thrown);
    assertThat(Thread.interrupted()).isTrue();

    CompletableFuture<?> later = cache.retrieve("k", () -> CompletableFuture.failedFuture(thrown));
    run(1);
    Await.await().until(later::isDone);
    assertThatThrownBy(later::join).cause().isSameAs(thrown);
    assertThat(failures()).isZero();
  }

  @Test
  void aRecursiveLoadFailsAtOnceAlsoThroughOtherKeys() {
    Duration before = ring.now();
    assertThatThrownBy(() -> cache.get("a", () -> cache.get("b", () -> cache.get("a", () -> 1))))
        .rootCause()
        .hasMessageContaining("needs its own value");
    assertThat(cache.get("a", () -> cache.get("b", () -> 2))).isEqualTo(2);
    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(2));

    CompletableFuture<Integer> one = CompletableFuture.completedFuture(1);
    CompletableFuture<Integer> later =
        cache.retrieve("x", () -> cache.retrieve("y", () -> cache.retrieve("x", () -> one)));
    Await.await()
        .pollInSameThread()
        .until(() -> {
          ring.run(Duration.ofMillis(100));
          return later.isDone();
        });
    assertThatThrownBy(later::join).rootCause().hasMessageContaining("needs its own value");
  }

  @Test
  void aCallThatExceedsTheLoadTimeoutStillGetsItsValue() {
    Cache hasty = manager(1, Map.of("caches.c.load-timeout", "2s")).getCache("c");
    var _ = loadElsewhere("hangs");

    assertThat(hasty.get("hangs", () -> counted("own"))).isEqualTo("own");
    String slow =
        hasty.get(
            "slow",
            () -> {
              run(3);
              return counted("slow");
            });
    assertThat(slow).isEqualTo("slow");
    assertThat(runs).hasValue(2);
  }

  @Test
  void aValueThatCannotBeStoredIsReturnedAndCountedAndReplacesTheOldValue() {
    for (Object value : List.of(TOO_LARGE, new File("/"))) {
      assertThat(cache.get("k", () -> counted(value))).isSameAs(value);
      cache.put("k", "old");
      cache.put("k", value);
      assertThat(other.get("k")).isNull();
    }
    assertThat(runs).hasValue(2);
    assertThat(failures()).isEqualTo(4);
  }

  @Test
  void aPropertyMakesFailuresThrow() {
    Cache strict = manager(1, Map.of("throw-failures", "true")).getCache("c");
    strict.put("k", "old");

    assertThatThrownBy(() -> strict.put("k", TOO_LARGE)).isInstanceOf(KringleException.class);
    assertThat(strict.get("k")).isNull();
    assertThatThrownBy(() -> strict.get("k", () -> new File("/")))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("allowed-packages");
    ring.crash(0);
    assertThatThrownBy(() -> strict.get("k")).isInstanceOf(KringleException.class);
  }

  @Test
  void anOutageCostsReadsOneTimeoutAndFailsEvictions() {
    ring.crash(0);
    Duration before = ring.now();

    assertThat(cache.get("k")).isNull();
    assertThat(cache.get("k", () -> counted(2))).isEqualTo(2);
    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(7));
    CompletableFuture<Integer> later =
        cache.retrieve("k", () -> CompletableFuture.completedFuture(counted(4)));
    Await.await().until(later::isDone);
    assertThat(later).isCompletedWithValue(4);
    assertThat(runs).hasValue(2);
    assertThat(failures()).isEqualTo(3);
    assertThatThrownBy(() -> cache.evict("k")).isInstanceOf(KringleException.class);
    assertThatThrownBy(() -> cache.evictIfPresent("k")).isInstanceOf(KringleException.class);
    assertThatThrownBy(cache::clear).isInstanceOf(KringleException.class);
    assertThatThrownBy(cache::invalidate).isInstanceOf(KringleException.class);

    ring.restart(0);
    run(30);
    cache.put("k", 5);
    assertThat(cache.get("k", () -> -1)).isEqualTo(5);
  }

  @Test
  void nobodyWinsPutIfAbsentDuringAnOutage() {
    ring.crash(0);

    assertThatThrownBy(() -> cache.putIfAbsent("k", 1)).isInstanceOf(KringleException.class);
    assertThatThrownBy(() -> other.putIfAbsent("k", 2)).isInstanceOf(KringleException.class);
  }

  @Test
  void putIfAbsentOfAValueThatCannotBeStoredThrows() {
    for (Object value : List.of(TOO_LARGE, new File("/"))) {
      assertThatThrownBy(() -> cache.putIfAbsent("k", value)).isInstanceOf(KringleException.class);
    }
    assertThat(failures()).isEqualTo(2);
  }

  @Test
  void anOldValueThatAnOutageHasLeftIsRemovedAfterIt() {
    Cache cleared = manager(1, Map.of()).getCache("d");
    cleared.put("k", 1);
    cache.put("written", 1);
    cache.put("evicted", 1);
    cache.put("untouched", 1);
    ring.crash(0);
    cache.get("written");
    assertThatThrownBy(() -> cache.put("written", 2)).isInstanceOf(KringleException.class);
    assertThatThrownBy(() -> cache.evict("evicted")).isInstanceOf(KringleException.class);
    assertThatThrownBy(cleared::clear).isInstanceOf(KringleException.class);
    run(30);
    ring.restart(0);
    run(30);

    assertThat(other.get("untouched")).isNotNull();
    assertThat(Arrays.asList(other.get("written"), other.get("evicted"), cleared.get("k")))
        .containsOnlyNulls();
  }

  @Test
  void aResultThatTheRingCannotConfirmIsComputedAgain() {
    Integer value =
        cache.get(
            "k",
            () -> {
              if (runs.get() == 0) {
                other.evict("k");
                ring.crash(0);
              }
              return runs.incrementAndGet();
            });

    assertThat(value).isEqualTo(2);
    assertThat(failures()).isEqualTo(1);
  }

  @Test
  void aNearCacheServesTheSameObjectUntilItIsStale() {
    CacheManager manager =
        manager(1, Map.of("near-cache-size", "1MB", "caches.c.near-cache-staleness", "10s"));
    Cache near = manager.getCache("c");
    other.put("k", List.of(1));
    Object first = near.get("k").get();
    other.evict("k");

    run(5);
    assertThat(near.get("k").get()).isSameAs(first);
    run(6);
    assertThat(near.get("k")).isNull();
  }

  @Test
  void anyNameAndKeyWork() {
    CacheManager manager = manager(1, Map.of());
    List<String> names =
        List.of("", "a/b", "a_b", "\ud800", "\ud801", "ä".repeat(65), "n".repeat(2_000));
    String key = "ä".repeat(400);
    names.forEach(name -> manager.getCache(name).put(key, names.indexOf(name)));

    assertThat(names)
        .allMatch(name -> manager.getCache(name).get(key, Integer.class) == names.indexOf(name));
    assertThat(CacheKeys.of(List.of("secret"))).doesNotContain("secret");
  }
}
