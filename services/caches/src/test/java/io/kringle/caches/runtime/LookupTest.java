package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CacheLookup;
import io.kringle.CacheOptions;
import io.kringle.KringleCache;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class LookupTest extends CacheRing {

  private CacheLookup.Miss<String> miss(KringleCache<String> cache, String key) {
    return (CacheLookup.Miss<String>) get(cache.lookUp(key));
  }

  @Test
  void theFirstFillWinsAndAnAbandonedMissDelaysNoLoader() {
    CacheLookup.Miss<String> slow = miss(cache(0), "apple");
    assertThat(get(miss(cache(1), "apple").fill("5"))).isTrue();
    assertThat(get(slow.fill("4"))).isFalse();
    assertThat(get(cache(2).lookUp("apple"))).isEqualTo(new CacheLookup.Hit<>("5"));

    miss(cache(0), "pear");
    Duration before = ring.now();
    assertThat(get(cache(1).get("pear", key -> "6"))).isEqualTo("6");
    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void aFillUndoesNoInvalidationClearOrExpiredPut() {
    KringleCache<String> brief =
        cache(1, "prices", CacheOptions.DEFAULT.withTtl(Duration.ofMillis(100)));
    for (Runnable change :
        List.<Runnable>of(
            () -> get(brief.invalidate("apple")),
            () -> get(brief.clear()),
            () -> get(brief.put("apple", "new")),
            () -> get(brief.putIfAbsent("apple", "new")))) {
      CacheLookup.Miss<String> slow = miss(cache(0), "apple");
      change.run();
      run(2);

      assertThat(get(slow.fill("old"))).isFalse();
      assertThat(get(cache(2).get("apple"))).isEmpty();
    }
    assertThat(get(miss(cache(0), "apple").fill("new"))).isTrue();
  }

  @Test
  void aNewLeaderRejectsAnEarlierMiss() {
    get(cache(0).get("apple"));
    int leader = leaderWithMisses();
    KringleCache<String> cache = cache((leader + 1) % 3);
    CacheLookup.Miss<String> slow = miss(cache, "apple");
    get(cache.invalidate("apple"));
    ring.crash(leader);
    run(20);

    assertThat(get(slow.fill("old"))).isFalse();
  }

  @Test
  void changesOfOtherKeysAndCachesSpareNearlyAllMisses() {
    List<CacheLookup.Miss<String>> misses =
        IntStream.range(0, 100).mapToObj(key -> miss(cache(0), "slow " + key)).toList();
    IntStream.range(0, 100).forEach(key -> get(cache(1).invalidate("other " + key)));
    get(cache(1, "pages", CacheOptions.DEFAULT).clear());

    assertThat(misses.stream().filter(miss -> get(miss.fill("5")))).hasSizeGreaterThan(95);
  }

  @Test
  void aRejectedFillDoesNotReachTheNearCache() {
    KringleCache<String> near = cache(0, "prices", CacheOptions.DEFAULT.withNearCache(10_000));
    CacheLookup.Miss<String> slow = miss(near, "apple");
    get(cache(1).invalidate("apple"));
    get(slow.fill("old"));

    get(miss(near, "apple").fill("new"));
    get(near.lookUp("apple"));
    assertThat(get(near.lookUp("apple"))).isEqualTo(new CacheLookup.Hit<>("new"));
    assertThat(near.stats().nearHits()).isOne();
  }
}
