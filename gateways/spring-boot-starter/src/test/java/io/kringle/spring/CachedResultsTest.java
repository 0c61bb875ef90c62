package io.kringle.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.testkit.Await;
import java.sql.Timestamp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.LinkedCaseInsensitiveMap;

/** A cached method returns on a hit what it returned on the miss, or runs again. */
@Tag("integration")
final class CachedResultsTest {
  private static final Item BUN = new Item("bun");
  private static ConfigurableApplicationContext context;
  private static Queries queries;

  record Item(String name) {}

  record Report(Map<String, Object> row) {}

  @EnableCaching
  @AutoConfigurationPackage
  static class Queries {
    @Cacheable(cacheNames = "rows", key = "#p0")
    public List<Map<String, Object>> rows(String key, List<Map<String, Object>> loaded) {
      return loaded;
    }

    @Cacheable(cacheNames = "reports", key = "#p0")
    public Report report(String key, Report loaded) {
      return loaded;
    }

    @Cacheable(cacheNames = "items", key = "#p0")
    public List<Item> items(String key) {
      return List.of(BUN);
    }

    @Cacheable(cacheNames = "item", key = "#p0", sync = true)
    public Optional<Item> item(String key, Item loaded) {
      return Optional.of(loaded);
    }

    @Cacheable(cacheNames = "later", key = "#p0")
    public CompletableFuture<Item> later(String key, Item loaded) {
      return CompletableFuture.completedFuture(loaded);
    }

    @Cacheable(cacheNames = "count", key = "#p0")
    public long count(String key) {
      return 7;
    }

    @Cacheable(cacheNames = "sorted", key = "#p0")
    @SuppressWarnings("NonApiType") // Justification: the declared class is the test's subject.
    public TreeSet<String> sorted(String key, Supplier<TreeSet<String>> source) {
      return source.get();
    }
  }

  @BeforeAll
  static void start() {
    context = Applications.of(Queries.class).run();
    queries = context.getBean(Queries.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  /** Returns what {@code JdbcTemplate.queryForMap} does. */
  private static Map<String, Object> row() {
    Map<String, Object> row = new LinkedCaseInsensitiveMap<>();
    row.put("BLOCKED", true);
    row.put("NOTE", null);
    return row;
  }

  @Test
  void aRowStillIgnoresTheCaseOfItsColumns() {
    Map<String, Object> row = row();
    row.put("ID", 1L);
    row.put("SINCE", Timestamp.valueOf("2026-01-02 03:04:05.678901"));
    row.put("BORN", java.sql.Date.valueOf("1990-01-02"));
    queries.rows("k", List.of(row));

    List<Map<String, Object>> hit = queries.rows("k", List.of());
    assertThat(hit).containsExactly(row);
    assertThat(hit.get(0).get("blocked")).isEqualTo(true);
  }

  @Test
  void aRowInAFieldIsNotCachedAsAPlainMap() {
    queries.report("k", new Report(row()));
    assertThat(queries.report("k", new Report(row())).row().get("blocked")).isEqualTo(true);
  }

  @Test
  void aCollectionThatTheMethodCouldNotReturnIsNotCached() {
    queries.sorted("k", () -> new TreeSet<>(List.of("a")));
    assertThat(queries.sorted("k", () -> new TreeSet<>(List.of("b")))).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "['java.lang.String','bun']",
        "['java.lang.Integer',1]",
        "['list',['java.lang.String','bun']]",
        "['set',['ITEM',{'name':'old'}]]",
        "['ITEM',{'name':{'first':'old'}}]",
        "['io.kringle.spring.Removed',{}]"
      })
  void anEntryOfAReleaseWithAnotherResultTypeIsAMiss(String entry) {
    for (String cache : List.of("items", "item", "later", "count")) {
      store(cache, "old", entry);
    }

    assertThat(queries.items("old")).containsExactly(BUN);
    assertThat(queries.item("old", BUN)).contains(BUN);
    assertThat(Await.join(queries.later("old", BUN))).isEqualTo(BUN);
    assertThat(queries.count("old")).isEqualTo(7);
  }

  @Test
  void theContentOfAnOptionalOrAFutureIsAHitButNullIsNoPrimitive() {
    store("item", "k", "['ITEM',{'name':'stored'}]");
    store("later", "k", "['ITEM',{'name':'stored'}]");
    store("count", "k", "null");

    assertThat(queries.item("k", BUN)).contains(new Item("stored"));
    assertThat(Await.join(queries.later("k", BUN))).isEqualTo(new Item("stored"));
    assertThat(queries.count("k")).isEqualTo(7);
  }

  private static void store(String cache, String key, String entry) {
    Object ring = context.getBean(CacheManager.class).getCache(cache).getNativeCache();
    String json = entry.replace("ITEM", Item.class.getName()).replace('\'', '"');
    context
        .getBean(Kringle.class)
        .caches()
        .cache(((KringleCache<?>) ring).name(), byte[].class)
        .put('"' + key + '"', json.getBytes(UTF_8))
        .await();
  }
}
