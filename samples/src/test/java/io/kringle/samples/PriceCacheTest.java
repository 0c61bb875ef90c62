package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CacheOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleFuture;
import io.kringle.samples.PriceCache.Price;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/guides/caches.md. */
class PriceCacheTest {

  private final CountingDatabase database = new CountingDatabase();

  private static final class CountingDatabase implements PriceCache.Database {
    volatile long cents = 50;
    final AtomicInteger reads = new AtomicInteger();

    @Override
    public Price findPrice(String product) {
      reads.incrementAndGet();
      return new Price(product, cents);
    }

    @Override
    public void savePrice(Price price) {
      cents = price.cents();
    }
  }

  @Test
  void nodesShareOneLoadUntilThePriceChanges() {
    try (SimulatedRing<PriceCache> ring =
        SimulatedRing.builder().nodes(3).service(node -> new PriceCache(node, database)).start()) {
      List<KringleFuture<Price>> all =
          IntStream.range(0, 3).mapToObj(node -> ring.service(node).find("apple")).toList();
      assertThat(all).allMatch(price -> price.await().cents() == 50);
      assertThat(database.reads).hasValue(1);

      ring.service(0).change(new Price("apple", 60));
      assertThat(ring.service(1).find("apple").await().cents()).isEqualTo(60);
    }
  }

  @Test
  void theExamplesOfTheGuideRun() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      Kringle node = ring.node(0);

      KringleCache<Price> prices = node.caches().cache("prices", Price.class);
      Price price = prices.get("apple", database::findPrice).await();

      database.savePrice(new Price("apple", 60));
      prices.invalidate("apple").await();

      CacheOptions near = CacheOptions.DEFAULT.withNearCache(16 << 20, Duration.ofSeconds(1));
      KringleCache<Price> fastPrices = node.caches().cache("prices", Price.class, near);

      assertThat(price.cents()).isEqualTo(50);
      assertThat(fastPrices.get("apple", database::findPrice).await().cents()).isEqualTo(60);
    }
  }
}
