package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CacheOptions;
import io.kringle.KringleCache;
import io.kringle.testing.SimulatedMisses;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A full cache whose entries are on disk, under new leaders. */
@Tag("long")
final class ColdCachesTest extends CacheRing {

  private static final String VALUE = "x".repeat(3_000);

  private long readsAtStart;

  @BeforeEach
  void fillAndRestart() {
    fill(cache(0), 0, 200);
    SimulatedMisses.restartCold(ring);
    readsAtStart = SimulatedMisses.blockingReads(ring);
    run(20);
  }

  private void fill(KringleCache<String> cache, int from, int to) {
    IntStream.range(from, to).forEach(key -> get(cache.put("key-" + key, VALUE)));
  }

  @Test
  void evictionDoesNotBlockOnTheDisk() {
    fill(cache(0, "other", CacheOptions.DEFAULT), 0, 100);

    assertThat(status(0, "prices").evictions()).isGreaterThan(50);
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }

  @Test
  void shrinkingDoesNotBlockOnTheDisk() {
    fill(cache(0, "prices", CacheOptions.DEFAULT.withMaxBytes(100_000)), 200, 230);
    run(2);

    assertThat(status(0, "prices").bytes()).isLessThanOrEqualTo(100_000);
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }
}
