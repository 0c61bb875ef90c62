package io.kringle.spring;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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

final class CachingTest {
  private static ConfigurableApplicationContext context;
  private static Catalog catalog;
  private static Kringle node;

  record Item(String itemName, Instant added) {}

  @EnableCaching
  @AutoConfigurationPackage
  static class Application {
    @Bean
    ObjectMapper mapper() {
      return new ObjectMapper()
          .findAndRegisterModules()
          .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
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
  void theApplicationsMapperIsUsed() {
    Item item = new Item("bun", Instant.EPOCH);
    cache("items").put("mapped", item);

    assertThat(node.store().get(".cache/items/\"mapped\"").await().text().orElseThrow())
        .contains("item_name");
    node.store().map("items", Item.class).put("mapped", item).await();
    assertThat(node.store().get("items/mapped").await().text().orElseThrow()).contains("item_name");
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
  void evictingAllEntriesCoversEveryPageAndNoOtherCache() {
    for (int i = 0; i < 1_100; i++) {
      cache("many").put(i, i);
    }
    cache("many/more").put(1, 1);

    catalog.evictMany();

    assertThat(node.store().forEach(".cache/many", entry -> {}).await()).isEqualTo(1);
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
  void cacheKeyIncludesJsonIgnoredFieldsWithoutExposingThem() {
    cache("many").put(new Login("ada", "right"), true);

    assertThat(cache("many").get(new Login("ada", "wrong"))).isNull();
    List<String> keys = new CopyOnWriteArrayList<>();
    node.store().forEach(".cache/many/", entry -> keys.add(entry.key())).await();
    assertThat(keys).isNotEmpty().noneMatch(key -> key.contains("right"));
    assertThat(cache("many").evictIfPresent(new Login("ada", "right"))).isTrue();
  }

  record Meeting(ZonedDateTime start, OffsetDateTime end) {}

  @Test
  void timesKeepTheirZoneInCachesAndMaps() {
    ZonedDateTime start = ZonedDateTime.parse("2026-03-01T08:00:00.000000001+09:00[Asia/Tokyo]");
    Meeting meeting = new Meeting(start, start.toOffsetDateTime());
    cache("items").put("meeting", meeting);
    node.store().map("meetings", Meeting.class).put("first", meeting).await();

    assertThat(cache("items").get("meeting", Meeting.class)).isEqualTo(meeting);
    assertThat(node.store().map("meetings", Meeting.class).get("first").await()).contains(meeting);
    assertThat(
            context
                .getBean(ObjectMapper.class)
                .isEnabled(SerializationFeature.WRITE_DATES_WITH_ZONE_ID))
        .as("the application's own mapper")
        .isFalse();
  }

  @Test
  void aValueThatWouldLoseAFieldIsRefused() {
    assertThatThrownBy(() -> catalog.plain("login", () -> new Login("ada", "secret")))
        .hasMessageContaining("Login.password")
        .hasMessageNotContaining("secret");
    assertThat(cache("items").get("login")).isNull();
  }

  @Test
  void anUnreadableEntryIsAMissAndIsReplaced() {
    node.store().put(".cache/items/\"forged\"", "[\"java.io.File\",\"/\"]").await();

    assertThat(catalog.<String>plain("forged", () -> "loaded")).isEqualTo("loaded");
    assertThat(cache("items").get("forged", String.class)).isEqualTo("loaded");
  }

  @Test
  void invalidCachePropertiesFailTheStart() {
    assertThatThrownBy(() -> Applications.of(Application.class).run("--kringle.cache.ttl=1s"))
        .hasStackTraceContaining("kringle.cache.ttl");
    assertThatThrownBy(
            () -> Applications.of(Application.class).run("--kringle.cache.time-to-live=-1s"))
        .hasStackTraceContaining("1 ms to 100 years");
  }
}
