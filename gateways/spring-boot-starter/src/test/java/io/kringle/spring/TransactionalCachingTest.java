package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CacheStatus;
import io.kringle.Kringle;
import io.kringle.KringleException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the caches of an application that has a name, and uses Spring's transactions. */
@Tag("long")
final class TransactionalCachingTest {
  private static final Map<String, Consumer<Cache>> WRITES =
      Map.of(
          "put", cache -> cache.put("k", 99),
          "putIfAbsent", cache -> cache.putIfAbsent("k", 99),
          "get", cache -> cache.get("k", () -> 99),
          "retrieve",
              cache -> cache.retrieve("k", () -> CompletableFuture.completedFuture(99)).join());

  private static final Map<String, Consumer<Cache>> EVICTIONS =
      Map.of(
          "evict",
          cache -> cache.evict("k"),
          "evictIfPresent",
          cache -> cache.evictIfPresent("k"),
          "clear",
          Cache::clear,
          "invalidate",
          Cache::invalidate);

  private static ConfigurableApplicationContext context;
  private static Cache stock;

  private final TransactionTemplate transactions = new TransactionTemplate(new Transactions());

  @EnableCaching
  @Import(Stock.class)
  static class Application {}

  static class Stock {
    @CachePut(cacheNames = "stock", key = "'k'")
    public CompletableFuture<Integer> set(CompletableFuture<Integer> result) {
      return result;
    }

    @CacheEvict(cacheNames = "stock", key = "'k'")
    public CompletableFuture<Integer> remove(CompletableFuture<Integer> result) {
      return result;
    }

    @CacheEvict(cacheNames = "stock", allEntries = true)
    public CompletableFuture<Integer> removeAll(CompletableFuture<Integer> result) {
      return result;
    }
  }

  /** Runs Spring's callbacks around a transaction without a database. */
  static final class Transactions extends AbstractPlatformTransactionManager {
    @Override
    protected Object doGetTransaction() {
      return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  @BeforeAll
  static void start() {
    context = Applications.of(Application.class).run("--spring.application.name=shop");
    stock = context.getBean(CacheManager.class).getCache("stock");
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  @BeforeEach
  void clear() {
    stock.clear();
  }

  private static Integer cached() {
    return stock.get("k", Integer.class);
  }

  private static Integer cachedForOthers() {
    return CompletableFuture.supplyAsync(TransactionalCachingTest::cached).join();
  }

  private void commit(Runnable body) {
    transactions.executeWithoutResult(status -> body.run());
  }

  private void rollBack(Runnable body) {
    transactions.executeWithoutResult(status -> {
      body.run();
      status.setRollbackOnly();
    });
  }

  @Test
  void theNameOfTheApplicationIsThePrefixOfItsCaches() {
    stock.put("k", 1);

    assertThat(context.getBean(Kringle.class).caches().list("").await())
        .extracting(CacheStatus::name)
        .containsExactly("shop:stock");
  }

  @Test
  void theTestsCoverEveryOperationOfACache() {
    assertThat(Arrays.stream(Cache.class.getMethods()).map(Method::getName))
        .isSubsetOf(
            Stream.of(
                    WRITES.keySet().stream(),
                    EVICTIONS.keySet().stream(),
                    Stream.of("getName", "getNativeCache"))
                .flatMap(names -> names)
                .toList());
  }

  @Test
  void aWriteLastsOnlyIfItsTransactionCommits() {
    WRITES.forEach((name, write) -> {
      stock.clear();
      rollBack(() -> write.accept(stock));
      assertThat(cached()).as(name).isNull();
      commit(() -> write.accept(stock));
      assertThat(cached()).as(name).isEqualTo(99);
    });
  }

  /** Returns a step that completes the method's future with 99 on another thread. */
  private static Runnable call(UnaryOperator<CompletableFuture<Integer>> method) {
    CompletableFuture<Integer> result = new CompletableFuture<>();
    var _ = method.apply(result);
    return () -> CompletableFuture.runAsync(() -> result.complete(99)).join();
  }

  @Test
  void anAsynchronousPutDuringItsTransactionLastsOnlyIfThatCommits() {
    Runnable body =
        () -> {
          call(context.getBean(Stock.class)::set).run();
          assertThat(cached()).isEqualTo(99);
          assertThat(cachedForOthers()).isNull();
        };
    rollBack(body);
    assertThat(cached()).isNull();
    commit(body);
    assertThat(cached()).isEqualTo(99);
  }

  @Test
  void anAsynchronousPutAfterItsTransactionLastsOnlyIfThatCommitted() {
    AtomicReference<Runnable> completion = new AtomicReference<>();
    Runnable body = () -> completion.set(call(context.getBean(Stock.class)::set));
    rollBack(body);
    completion.get().run();
    assertThat(cached()).isNull();
    commit(body);
    completion.get().run();
    assertThat(cached()).isEqualTo(99);
  }

  @Test
  void anAsynchronousEvictionAlsoRemovesWhatOthersLoadedBeforeTheCommit() {
    Stock methods = context.getBean(Stock.class);
    for (var eviction :
        List.<UnaryOperator<CompletableFuture<Integer>>>of(methods::remove, methods::removeAll)) {
      commit(() -> {
        call(eviction).run();
        CompletableFuture.runAsync(() -> stock.put("k", 10)).join();
      });
      assertThat(cached()).isNull();
    }
  }

  @Test
  void aCacheThatIsKeptFromARolledBackTransactionGoesOnCaching() {
    AtomicReference<Cache> kept = new AtomicReference<>();
    rollBack(() -> kept.set(context.getBean(CacheManager.class).getCache("stock")));
    stock.put("k", 10);

    kept.get().put("k", 11);
    assertThat(cached()).isIn(null, 11);
    kept.get().put("k", 12);
    assertThat(cached()).isEqualTo(12);
  }

  @Test
  void onlyTheTransactionSeesItsPutBeforeTheCommit() {
    stock.put("k", 10);
    rollBack(() -> {
      stock.put("k", 99);
      assertThat(cached()).isEqualTo(99);
      assertThat(cachedForOthers()).isEqualTo(10);
    });
    assertThat(cached()).isEqualTo(10);
  }

  @Test
  void changingAKeyOrAValueAfterItsWriteDoesNotChangeTheCache() {
    commit(() -> {
      List<String> key = new ArrayList<>(List.of("key"));
      List<String> value = new ArrayList<>(List.of("public"));
      stock.put(key, value);
      stock.evict("k");
      stock.putIfAbsent("k", value);
      value.add("secret");
      key.add("changed");
      stock.get("k", () -> value).add("read");
      assertThat(stock.get("k").get()).isEqualTo(List.of("public"));
    });
    assertThat(stock.get("k").get()).isEqualTo(List.of("public"));
    assertThat(stock.get(new ArrayList<>(List.of("key"))).get()).isEqualTo(List.of("public"));
  }

  @Test
  void aPutOfAValueThatCannotBeCachedEvictsTheOldValue() {
    stock.put("k", 10);
    commit(() -> stock.put("k", new Object[] {1}));
    assertThat(cached()).isNull();
  }

  @Test
  void putIfAbsentOfAValueThatCannotBeCachedThrowsAlsoAfterAnEviction() {
    commit(() -> {
      stock.evict("k");
      assertThatThrownBy(() -> stock.putIfAbsent("k", new Object[] {1}))
          .isInstanceOf(KringleException.class);
    });
  }

  @Test
  void putIfAbsentHasOneWinnerInATransactionWithTooManyKeys() {
    commit(() -> {
      for (int key = 0; key < 20_000; key++) {
        stock.evict(key);
      }
      assertThat(stock.putIfAbsent("k", 1)).isNull();
      assertThat(stock.putIfAbsent("k", 2)).isNotNull();
    });
  }

  @Test
  void anEvictionAlsoRemovesWhatOthersLoadedBeforeTheCommit() {
    EVICTIONS.forEach((name, eviction) -> {
      commit(() -> {
        eviction.accept(stock);
        CompletableFuture.runAsync(() -> stock.put("k", 10)).join();
        assertThat(cached()).as(name).isNull();
        assertThat(stock.get("k", () -> 99)).as(name).isEqualTo(99);
        assertThat(cachedForOthers()).as(name).isEqualTo(10);
      });
      assertThat(cached()).as(name).isNull();
    });
  }

  @Test
  void anEvictionInACallbackOfTheCommitTakesEffect() {
    stock.put("k", 10);
    commit(() -> {
      stock.put("other", 1);
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              stock.evict("k");
            }
          });
    });
    assertThat(cached()).isNull();
  }

  @Test
  void aTransactionWithTooManyKeysClearsTheCacheInstead() {
    stock.put("k", 10);
    commit(() -> {
      for (int key = 0; key < 20_000; key++) {
        stock.put(key, key);
      }
    });
    assertThat(cached()).isNull();
    assertThat(stock.get(19_999)).isNull();
  }
}
