package io.kringle.spring;

import static io.kringle.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.testkit.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

@Tag("long")
final class CachingTest {
  private static ConfigurableApplicationContext context;
  private static Catalog catalog;
  private static Kringle node;

  record Item(String itemName, Instant added) {}

  @EnableCaching
  @AutoConfigurationPackage
  static class Application {
    @Bean
    MeterRegistry meters() {
      return new SimpleMeterRegistry();
    }
  }

  static class Catalog {
    @Cacheable(cacheNames = "items", key = "#p0")
    public <T> T plain(String key, Supplier<T> source) {
      return source.get();
    }

    @Cacheable(cacheNames = "items", key = "#p0", sync = true)
    public <T> T once(String key, Supplier<T> source) {
      return source.get();
    }

    @Cacheable(cacheNames = "items", key = "#p0")
    public <T> CompletableFuture<T> later(String key, Supplier<T> source) {
      return CompletableFuture.completedFuture(source.get());
    }

    @Cacheable(cacheNames = "items", key = "#p0", sync = true)
    public <T> CompletableFuture<T> onceLater(String key, Supplier<T> source) {
      return CompletableFuture.completedFuture(source.get());
    }

    @Cacheable(cacheNames = "typed", key = "#p0")
    public Item typed(String key) {
      return new Item("loaded", Instant.EPOCH);
    }

    @CacheEvict(cacheNames = "many", allEntries = true)
    public void evictMany() {}
  }

  @BeforeAll
  static void start() {
    context =
        Applications.of(Application.class, Catalog.class)
            .run(
                "--kringle.cache.time-to-live=50ms",
                "--kringle.cache.caches.items.time-to-live=1h",
                "--kringle.cache.caches.typed.time-to-live=1h",
                "--kringle.cache.caches.metered.time-to-live=1h",
                "--kringle.cache.caches.metered.max-size=300KB",
                "--kringle.cache.caches.many.time-to-live=0",
                "--kringle.cache.caches[many/more].time-to-live=0");
    catalog = context.getBean(Catalog.class);
    node = context.getBean(Kringle.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  private static Cache cache(String name) {
    return context.getBean(CacheManager.class).getCache(name);
  }

  private static KringleCache<byte[]> raw(String name) {
    return node.caches().cache("test:" + name, byte[].class);
  }

  @Test
  void typedValuesAndNullAreCached() {
    List<Item> items = List.of(new Item("bun", Instant.ofEpochSecond(1, 2)));
    catalog.plain("list", () -> items);
    catalog.plain("null", () -> null);

    assertThat(catalog.<List<Item>>plain("list", List::of)).isEqualTo(items);
    assertThat(catalog.<String>plain("null", () -> "loaded again")).isNull();
    assertThat(catalog.<String>once("null", () -> "loaded again")).isNull();
    assertThatThrownBy(() -> cache("items").get("list", String.class))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void entriesExpireAfterTheTimeToLiveOfTheirCache() {
    cache("items").put("lasting", 1);
    cache("other").put("brief", 1);

    await().until(() -> cache("other").get("brief") == null);
    assertThat(cache("items").get("lasting", Integer.class)).isEqualTo(1);
  }

  @Test
  void concurrentCallersShareOneLoad() throws Exception {
    AtomicInteger loads = new AtomicInteger();
    CompletableFuture<String> result = new CompletableFuture<>();
    Supplier<String> slow = () -> loads.incrementAndGet() + result.join();
    List<FutureTask<String>> calls = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      FutureTask<String> call = new FutureTask<>(() -> catalog.once("shared", slow));
      Thread caller = new Thread(call);
      caller.start();
      await().until(() -> loads.get() > 0 && caller.getState() == Thread.State.WAITING);
      calls.add(call);
    }
    result.complete(" load");

    for (FutureTask<String> call : calls) {
      assertThat(call.get()).isEqualTo("1 load");
    }
    assertThat(loads).hasValue(1);
  }

  @Test
  void aFailedLoadThrowsItsExceptionAndIsNotCached() {
    assertThatThrownBy(() -> catalog.once("failing", () -> Integer.parseInt("x")))
        .isInstanceOf(NumberFormatException.class);
    assertThat(catalog.<Integer>once("failing", () -> 1)).isEqualTo(1);
  }

  @Test
  void asynchronousMethodsAreCachedAndMayBlock() {
    Supplier<Long> blocking = () -> node.store().get("none").await().version();

    assertThat(Await.join(catalog.later("later", blocking))).isZero();
    assertThat(Await.join(catalog.later("later", () -> 1L))).isZero();
    assertThat(Await.join(catalog.onceLater("once later", blocking))).isZero();
    assertThat(Await.join(catalog.onceLater("once later", () -> 1L))).isZero();
  }

  @Test
  void evictingAllEntriesLeavesOtherCachesAlone() {
    for (int i = 0; i < 10; i++) {
      cache("many").put(i, i);
    }
    cache("many/more").put(1, 1);

    catalog.evictMany();

    assertThat(cache("many").get(1)).isNull();
    assertThat(cache("many/more").evictIfPresent(1)).isTrue();
    assertThat(cache("many/more").evictIfPresent(1)).isFalse();
  }

  @Test
  void differentKeysDoNotCollide() {
    String longKey = "k".repeat(2_000);
    List<Object> keys =
        List.of(
            new SimpleKey("a, b", "c"), new SimpleKey("a", "b, c"), 1, "1", longKey, longKey + 1);
    keys.forEach(key -> assertThat(cache("items").putIfAbsent(key, keys.indexOf(key))).isNull());

    keys.forEach(
        key -> assertThat(cache("items").putIfAbsent(key, -1).get()).isEqualTo(keys.indexOf(key)));
    assertThatThrownBy(() -> cache("items").get(new Object())).hasMessageContaining("cache key");
  }

  record Login(String user, @JsonProperty(access = Access.WRITE_ONLY) String password) {}

  @Test
  void cacheKeyIncludesJsonIgnoredFields() {
    cache("many").put(new Login("ada", "right"), true);

    assertThat(cache("many").get(new Login("ada", "wrong"))).isNull();
    assertThat(cache("many").evictIfPresent(new Login("ada", "right"))).isTrue();
  }

  @Test
  void aValueThatWouldLoseAFieldIsReturnedButNotCached() {
    Login login = new Login("ada", "secret");

    assertThat(catalog.<Login>plain("login", () -> login)).isSameAs(login);
    assertThat(cache("items").get("login")).isNull();
  }

  @Test
  void anUnreadableEntryIsAMissAndIsReplaced() {
    raw("items").put("\"forged\"", "[\"java.io.File\",\"/\"]".getBytes(UTF_8)).await();

    assertThat(catalog.<String>plain("forged", () -> "loaded")).isEqualTo("loaded");
    assertThat(cache("items").get("forged", String.class)).isEqualTo("loaded");
  }

  @Test
  void onlyTheDeclaredTypeOfAMethodIsRead() {
    String item = "[\"" + Item.class.getName() + "\",{\"itemName\":\"stored\"}]";
    String login = "[\"" + Login.class.getName() + "\",{\"user\":\"ada\"}]";
    raw("typed").put("\"declared\"", item.getBytes(UTF_8)).await();
    raw("typed").put("\"other\"", login.getBytes(UTF_8)).await();

    assertThat(catalog.typed("declared").itemName()).isEqualTo("stored");
    assertThat(catalog.typed("other").itemName()).isEqualTo("loaded");
  }

  @Test
  void aCacheThatIsCreatedOnFirstUseHasTheStandardMeters() {
    Cache cache = cache("metered");
    cache.get(0, () -> "loaded");
    cache.get(0, () -> "loaded again");
    cache.get(0);
    cache.evict(0);
    for (int i = 0; i < 50; i++) {
      cache.put(i, "x".repeat(10_000));
    }

    assertThat(meter("cache.gets", "result", "hit")).isEqualTo(2);
    assertThat(meter("cache.gets", "result", "miss")).isEqualTo(1);
    assertThat(meter("cache.puts") + meter("cache.failures")).isEqualTo(51);
    assertThat(meter("cache.removals")).isPositive();
    await().until(() -> meter("cache.size") > 0 && meter("cache.evictions") > 0);
  }

  private static double meter(String name, String... tags) {
    MeterRegistry meters = context.getBean(MeterRegistry.class);
    return meters
        .get(name)
        .tag("cache", "metered")
        .tags(tags)
        .meter()
        .measure()
        .iterator()
        .next()
        .getValue();
  }

  @Test
  void invalidCachePropertiesFailTheStart() {
    assertThatThrownBy(() -> Applications.of(Application.class).run("--kringle.cache.ttl=1s"))
        .hasStackTraceContaining("kringle.cache.ttl");
    assertThatThrownBy(
            () -> Applications.of(Application.class).run("--kringle.cache.time-to-live=-1s"))
        .hasStackTraceContaining("1 ms to 10 years");
  }
}
