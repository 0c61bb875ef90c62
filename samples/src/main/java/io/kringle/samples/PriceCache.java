package io.kringle.samples;

import io.kringle.CacheOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleFuture;
import java.time.Duration;

/** A sample that caches the prices of a slow database for all nodes of a ring. */
public final class PriceCache {

  /** The price of a product. */
  public record Price(String product, long cents) {}

  /** The source of the prices. Both methods may block. */
  public interface Database {
    /** Reads a price. */
    Price findPrice(String product);

    /** Writes a price. */
    void savePrice(Price price);
  }

  private final Database database;
  private final KringleCache<Price> prices;

  /** Creates a view of the prices, which other nodes share. */
  public PriceCache(Kringle node, Database database) {
    this.database = database;
    CacheOptions options = CacheOptions.DEFAULT.withTtl(Duration.ofHours(1)).withMaxBytes(50 << 20);
    prices = node.caches().cache("prices", Price.class, options);
  }

  /** Returns a price. However many callers miss it together, the database is asked once. */
  public KringleFuture<Price> find(String product) {
    return prices.get(product, database::findPrice);
  }

  /** Changes a price. No later call of {@link #find} returns the old one. */
  public void change(Price price) {
    database.savePrice(price);
    prices.invalidate(price.product()).await();
  }
}
