package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.CacheOptions;
import io.kringle.CacheStats;
import io.kringle.CacheStatus;
import io.kringle.KringleCache;
import io.kringle.KringleCaches;
import io.kringle.KringleException.Kind;
import io.kringle.caches.protocol.CacheLayout;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class CacheTest extends CacheRing {

  @Test
  void aWriteIsSeenOnEveryNodeUntilItIsInvalidated() {
    KringleCache<String> client = cache(ring.addClient());
    run(5);
    get(cache(0).put("apple", "5"));

    assertThat(get(client.get("apple"))).contains("5");
    assertThat(get(cache(1).putIfAbsent("apple", "6"))).isFalse();
    assertThat(get(client.invalidate("apple"))).isTrue();
    assertThat(get(client.invalidate("apple"))).isFalse();
    assertThat(get(client.get("apple"))).isEmpty();
    assertThat(get(client.putIfAbsent("apple", "7"))).isTrue();
    assertThat(client.stats()).isEqualTo(new CacheStats(1, 0, 1, 1, 2, 0, 0, 0));
    assertThat(status(2, "prices"))
        .isEqualTo(new CacheStatus("prices", 1, 273, OptionalLong.empty(), 1, 1, 0));
  }

  @Test
  void anExpiredEntryIsAMissAndIsRemovedInTheBackground() {
    KringleCache<String> cache =
        cache(0, "prices", CacheOptions.DEFAULT.withTtl(Duration.ofSeconds(5)));
    get(cache.put("apple", "5"));
    run(4);
    assertThat(get(cache.get("apple"))).isPresent();

    run(1.1);
    assertThat(get(cache.get("apple"))).isEmpty();
    run(660);
    assertThat(status(0, "prices").bytes()).isZero();
  }

  @Test
  void clearRemovesAllEntriesOfOneCacheOnly() {
    KringleCache<String> cache = cache(0);
    KringleCache<String> other = cache(0, "prices2", CacheOptions.DEFAULT);
    get(other.put("apple", "5"));
    // More than a page of one shard.
    List<String> keys =
        IntStream.range(0, 30_000)
            .mapToObj(Integer::toString)
            .filter(key -> CacheLayout.SHARDS.of("e/prices/" + key) == 0 || key.length() < 3)
            .toList();
    keys.forEach(key -> get(cache.put(key, "5")));

    assertThat(get(cache(1).clear())).isEqualTo(keys.size());
    assertThat(get(ring.node(2).caches().list("")))
        .extracting(CacheStatus::entries)
        .containsExactly(0L, 1L);
    assertThat(get(other.get("apple"))).isPresent();
  }

  @Test
  void anUnreadableEntryIsReplacedByTheLoader() {
    get(cache(0).put("apple", "five"));
    KringleCache<Integer> numbers = ring.node(1).caches().cache("prices", Integer.class);

    assertThat(get(numbers.get("apple", key -> 5))).isEqualTo(5);
    assertThat(get(numbers.get("apple"))).contains(5);
  }

  @Test
  void invalidArgumentsAreRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> cache(0, "a/b", CacheOptions.DEFAULT));
    assertFails(Kind.INVALID, cache(0).get(""));
    assertFails(Kind.INVALID, cache(0).put("k".repeat(801), "5"));
    assertFails(Kind.TOO_LARGE, cache(0).put("apple", "x".repeat(KringleCaches.MAX_VALUE_BYTES)));
    get(cache(0, "n".repeat(128), CacheOptions.DEFAULT).put("k".repeat(800), "5"));
  }

  @Test
  void aNearCacheSeesLocalWritesAtOnceAndOthersWithinItsStaleness() {
    KringleCache<String> near = cache(0, "prices", CacheOptions.DEFAULT.withNearCache(10_000));
    get(cache(1).put("apple", "5"));
    String first = get(near.get("apple")).orElseThrow();
    run(1);
    assertThat(get(near.get("apple"))).containsSame(first);
    assertThat(near.stats().nearHits()).isZero();

    get(cache(1).put("apple", "6"));
    assertThat(get(near.get("apple", key -> "loaded"))).isEqualTo("5");
    assertThat(near.stats().nearHits()).isOne();
    run(1);
    assertThat(get(near.get("apple"))).contains("6");

    get(cache(0).put("apple", "7"));
    assertThat(get(near.get("apple"))).contains("7");
    get(cache(0).invalidate("apple"));
    assertThat(get(near.get("apple"))).isEmpty();
    get(near.put("apple", "8"));
    assertThat(get(near.get("apple"))).contains("8");
    get(cache(0).clear());
    assertThat(get(near.get("apple"))).isEmpty();
  }

  @Test
  void aNearCacheDoesNotOutliveTheTimeToLive() {
    CacheOptions options =
        CacheOptions.DEFAULT
            .withTtl(Duration.ofSeconds(2))
            .withNearCache(10_000, Duration.ofHours(1));
    KringleCache<String> near = cache(0, "prices", options);
    get(near.put("apple", "5"));
    assertThat(get(near.get("apple"))).isPresent();

    run(2);
    assertThat(get(near.get("apple"))).isEmpty();
  }
}
