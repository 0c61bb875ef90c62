package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CacheOptions;
import io.kringle.CacheStatus;
import io.kringle.KringleCache;
import io.kringle.KringleException.Kind;
import io.kringle.replication.SpaceLevel;
import io.kringle.testing.RingInspector;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class EvictionTest extends CacheRing {

  private static final String VALUE = "x".repeat(3_000);

  private void fill(KringleCache<String> cache, int from, int to) {
    IntStream.range(from, to).forEach(key -> get(cache.put("key-" + key, VALUE)));
  }

  @Test
  void cachesStayWithinTheBudgetAndKeepWhatIsRead() {
    KringleCache<String> cache = cache(0);
    get(cache.put("hot", VALUE));
    for (int key = 0; key < 800; key += 5) {
      fill(cache, key, key + 5);
      assertThat(get(cache.get("hot"))).isPresent();
    }

    CacheStatus status = status(0, "prices");
    assertThat(status.bytes()).isBetween(BUDGET * 8L / 10, (long) BUDGET);
    assertThat(status.evictions()).isEqualTo(801 - status.entries());
  }

  @Test
  void aCacheWithAMaximumEvictsOnlyItsOwnEntries() {
    fill(cache(0, "other", CacheOptions.DEFAULT), 0, 20);
    fill(cache(0, "prices", CacheOptions.DEFAULT.withMaxBytes(100_000)), 0, 200);
    fill(cache(1), 200, 300);

    assertThat(status(0, "prices").bytes()).isBetween(70_000L, 100_000L);
    assertThat(status(0, "prices").maxBytes()).hasValue(100_000);
    assertThat(status(0, "other").entries()).isEqualTo(20);
  }

  @Test
  void aLoweredMaximumShrinksTheCache() {
    fill(cache(0), 0, 150);
    fill(cache(0, "prices", CacheOptions.DEFAULT.withMaxBytes(100_000)), 150, 180);
    run(1);

    assertThat(status(0, "prices").bytes()).isBetween(70_000L, 100_000L);
  }

  @Test
  void aNewLeaderKnowsTheSizesAndTheMaximum() {
    fill(cache(0, "prices", CacheOptions.DEFAULT.withMaxBytes(100_000)), 0, 100);
    long bytes = status(0, "prices").bytes();

    ring.crash(0);
    assertThat(status(1, "prices").bytes()).isEqualTo(bytes);
    fill(cache(1), 100, 200);
    assertThat(status(1, "prices").bytes()).isLessThanOrEqualTo(100_000);
  }

  @Test
  void aNewLeaderKeepsToALoweredMaximum() {
    fill(cache(0, "prices", CacheOptions.DEFAULT.withMaxBytes(500_000)), 0, 15);
    fill(cache(0, "prices", CacheOptions.DEFAULT.withMaxBytes(200_000)), 15, 35);

    ring.stop(0).await();
    ring.restart(0);
    run(20);
    ring.stop(1).await();
    fill(cache(2), 35, 200);
    assertThat(status(2, "prices").bytes()).isLessThanOrEqualTo(200_000);
  }

  @Test
  void theSmallestBudgetOfTheReplicasCounts() {
    fill(cache(0), 0, 200);
    ring.get(ring.joined(ring.add(Map.of("caches.budget", BUDGET / 4))), LIMIT);
    ring.get(ring.leave(2), LIMIT);
    run(20);

    assertThat(status(0, "prices").bytes()).isBetween(1L, BUDGET / 4L);
    fill(cache(0), 200, 300);
    assertThat(status(0, "prices").bytes()).isBetween(BUDGET / 8L, BUDGET / 4L);
  }

  @Test
  void cachesYieldWhenOneReplicaIsShortOfSpace() {
    fill(cache(0), 0, 100);
    RingInspector.disk(ring, 2).spaceLevel(SpaceLevel.LOW);
    run(15);

    assertThat(status(0, "prices").bytes()).isZero();
    assertFails(Kind.NO_SPACE, cache(0).put("apple", "5"));
    assertThat(get(cache(0).get("apple", key -> "6"))).isEqualTo("6");

    RingInspector.disk(ring, 2).spaceLevel(SpaceLevel.OK);
    run(15);
    get(cache(0).put("apple", "7"));
  }

  @Test
  void aValueWithoutRoomInvalidatesItsKeyAndEvictsNothing() {
    KringleCache<String> cache = cache(0);
    fill(cache, 0, 10);

    assertFails(Kind.NO_SPACE, cache.put("key-0", "x".repeat(BUDGET)))
        .withMessageContaining("caches.budget");
    assertThat(get(cache.get("key-0"))).isEmpty();
    assertThat(status(0, "prices").entries()).isEqualTo(9);
    assertThat(cache.stats().rejections()).isOne();
  }
}
