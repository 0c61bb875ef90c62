package io.kringle.samples.shop;

import java.math.BigDecimal;
import java.time.Instant;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Service;

/** Calculates the sample shop's prices, and caches them for all application instances. */
@Service
class Prices {
  record Price(String product, BigDecimal amount, Instant calculated) {}

  @Cacheable(cacheNames = "prices", sync = true)
  public Price of(String product) {
    return new Price(product, BigDecimal.valueOf(50L * product.length(), 2), Instant.now());
  }

  @CacheEvict(cacheNames = "prices", allEntries = true)
  public void recalculate() {}
}
