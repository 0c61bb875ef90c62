package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.KeyGenerator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** Changes a cache on a second instance while a cached method runs on the first. */
@Tag("integration")
final class OverlappingLoadsTest {
  private static final Map<String, Consumer<Cache>> EVICTIONS =
      Map.of("evict", cache -> cache.evict("k"), "clear", Cache::clear);

  private static ConfigurableApplicationContext first;
  private static ConfigurableApplicationContext second;
  private static Prices prices;
  private static Cache own;
  private static Cache other;

  private final TransactionTemplate transactions =
      new TransactionTemplate(new TransactionalCachingTest.Transactions());

  @EnableCaching
  static class Application implements CachingConfigurer {
    @Override
    public KeyGenerator keyGenerator() {
      return (target, method, arguments) -> "k";
    }
  }

  static class Prices {
    @Cacheable("prices")
    public String plain(Supplier<String> source) {
      return source.get();
    }

    @Cacheable(cacheNames = "prices", cacheManager = "cacheManager")
    public String ofNamedManager(Supplier<String> source) {
      return source.get();
    }

    @Cacheable(cacheNames = "prices", sync = true)
    public String once(Supplier<String> source) {
      return source.get();
    }

    @Cacheable("prices")
    public CompletableFuture<String> later(Supplier<CompletableFuture<String>> source) {
      return source.get();
    }

    @Cacheable({"front", "prices"})
    public String twice(Supplier<String> source) {
      return source.get();
    }

    @Cacheable({"front", "prices"})
    public CompletableFuture<String> twiceLater(Supplier<String> source) {
      return CompletableFuture.completedFuture(source.get());
    }

    @CachePut("prices")
    public String set(Supplier<String> source) {
      return source.get();
    }
  }

  @BeforeAll
  static void start() {
    first = Applications.of(Application.class, Prices.class).run("--kringle.listen=127.0.0.1:0");
    String seed = first.getBean(Kringle.class).endpoint();
    second =
        Applications.of(Application.class).run("--kringle.client=true", "--kringle.seeds=" + seed);
    prices = first.getBean(Prices.class);
    own = first.getBean(CacheManager.class).getCache("prices");
    other = second.getBean(CacheManager.class).getCache("prices");
  }

  @AfterAll
  static void stop() {
    second.close();
    first.close();
  }

  @BeforeEach
  void evict() {
    other.evict("k");
    second.getBean(CacheManager.class).getCache("front").evict("k");
  }

  /** Uses another thread, which is in no transaction. */
  private static void elsewhere(Consumer<Cache> change) {
    Await.join(
        CompletableFuture.runAsync(() -> change.accept(other), task -> new Thread(task).start()));
  }

  /** Reads the old price, and is overtaken by the change. A second run reads the new price. */
  private static Supplier<String> overtakenBy(Consumer<Cache> change) {
    AtomicInteger runs = new AtomicInteger();
    return () -> {
      if (runs.incrementAndGet() > 1) {
        return "new";
      }
      elsewhere(change);
      return "old";
    };
  }

  private static String cached() {
    return other.get("k", String.class);
  }

  private Map<String, Consumer<Supplier<String>>> loads() {
    return Map.of(
        "plain", prices::plain,
        "named manager", prices::ofNamedManager,
        "sync", prices::once,
        "two caches", prices::twice,
        "future", source -> Await.join(prices.later(() -> CompletableFuture.supplyAsync(source))),
        "transaction", source -> transactions.execute(status -> prices.plain(source)),
        "future in a transaction",
            source ->
                transactions.execute(status ->
                    Await.join(prices.later(() -> CompletableFuture.supplyAsync(source)))));
  }

  @Test
  void anUndisturbedLoadIsCached() {
    loads()
        .forEach((name, load) -> {
          evict();
          load.accept(() -> name);
          assertThat(cached()).isEqualTo(name);
        });
  }

  @Test
  void aLoadDoesNotUndoAnEviction() {
    List<String> stale = new ArrayList<>();
    loads()
        .forEach((name, load) ->
            EVICTIONS.forEach((kind, eviction) -> {
              evict();
              load.accept(overtakenBy(eviction));
              if ("old".equals(cached())) {
                stale.add(name + " after " + kind);
              }
            }));
    assertThat(stale).isEmpty();
  }

  @Test
  void aLoadDoesNotReplaceAPut() {
    loads()
        .forEach((name, load) -> {
          evict();
          load.accept(overtakenBy(cache -> cache.put("k", "put")));
          assertThat(cached()).as(name).isEqualTo("put");
        });
  }

  @Test
  void aFutureDoesNotFillACacheThatSpringHasNotRead() {
    Await.join(prices.twiceLater(overtakenBy(cache -> cache.evict("k"))));

    assertThat(cached()).isNull();
  }

  @Test
  void aLoadThatBeginsAfterTheEvictionIsCachedAndTheEarlierOneIsNot() {
    prices.plain(
        overtakenBy(cache -> {
          cache.evict("k");
          prices.plain(() -> "new");
        }));

    assertThat(cached()).isEqualTo("new");
  }

  @Test
  void anExplicitPutAlwaysReplacesTheValue() {
    prices.set(overtakenBy(cache -> cache.put("k", "put")));
    assertThat(cached()).isEqualTo("old");

    evict();
    assertThat(own.get("k")).isNull();
    other.put("k", "put");
    own.put("k", "latest");
    assertThat(cached()).isEqualTo("latest");
  }

  @Test
  void anEvictionBeforeTheCommitDiscardsTheLoadOfATransaction() {
    transactions.executeWithoutResult(status -> {
      prices.plain(() -> "old");
      assertThat(prices.plain(() -> "again")).isEqualTo("old");
      elsewhere(cache -> cache.evict("k"));
    });

    assertThat(cached()).isNull();
  }

  @Test
  void aTransactionSharesNoLoadOfAKeyThatItHasEvictedOrAfterARollback() {
    transactions.executeWithoutResult(status -> {
      own.evict("k");
      prices.plain(overtakenBy(cache -> cache.evict("k")));
    });
    assertThat(cached()).isNull();

    transactions.executeWithoutResult(status -> {
      prices.plain(() -> "uncommitted");
      status.setRollbackOnly();
    });
    assertThat(cached()).isNull();
  }

  @Test
  void aSecondRunInTheSameTransactionIsNotCached() {
    for (boolean isReadOnly : List.of(false, true)) {
      Supplier<String> database = overtakenBy(cache -> cache.evict("k"));
      // A transaction with repeatable reads sees the old price in every run.
      Supplier<String> snapshot = () -> database.get().replace("new", "old");
      transactions.setReadOnly(isReadOnly);

      String price = transactions.execute(status -> prices.once(snapshot));

      assertThat(price).isEqualTo("old");
      assertThat(cached()).isNull();
    }
  }
}
