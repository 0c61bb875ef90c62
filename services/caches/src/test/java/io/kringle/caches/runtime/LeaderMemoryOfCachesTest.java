package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleFuture;
import io.kringle.testing.SimulatedRing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LeaderMemoryOfCachesTest {

  @Test
  @Tag("integration")
  void committedValuesNoLongerCountTowardsTheMemoryOfTheLeader() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().seed(1).nodes(1).set("caches.budget", "5 MiB").start()) {
      KringleCache<byte[]> cache = ring.node(0).caches().cache("pages", byte[].class);
      byte[] page = new byte[900_000];

      for (int key = 0; key < 60; key++) {
        KringleFuture<Void> first = cache.put("first-" + key, page);
        cache.put("second-" + key, page).await();
        first.await();
      }

      // A load, like a task, is refused while the leader's memory is full.
      assertThat(cache.get("new", missed -> page).await()).isSameAs(page);
    }
  }
}
