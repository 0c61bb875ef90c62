package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CacheStatus;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lists the caches of a ring that is large enough to be divided into sectors. */
@Tag("long")
final class CacheSectorsTest {
  @Test
  void anArcInTwoSectorsCountsOnce() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(40).start()) {
      ring.run(Duration.ofSeconds(15));
      KringleCache<String> cache = ring.node(0).caches().cache("prices", String.class);
      for (int key = 0; key < 200; key++) {
        ring.get(cache.put("key" + key, "5"), CacheRing.LIMIT);
      }

      for (int node = 0; node < 5; node++) {
        assertThat(ring.get(ring.node(node).caches().list(""), CacheRing.LIMIT))
            .map(CacheStatus::entries)
            .containsExactly(200L);
      }
    }
  }
}
