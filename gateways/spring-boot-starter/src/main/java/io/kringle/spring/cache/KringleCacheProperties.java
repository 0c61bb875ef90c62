package io.kringle.spring.cache;

import static java.util.Objects.requireNonNullElse;

import io.kringle.CacheOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The {@code kringle.cache.*} properties. The first five are the defaults of {@link PerCache}.
 *
 * @param timeToLive see {@link PerCache}
 * @param maxSize see {@link PerCache}
 * @param loadTimeout see {@link PerCache}
 * @param nearCacheSize see {@link PerCache}
 * @param nearCacheStaleness see {@link PerCache}
 * @param caches the properties of individual caches, by name
 * @param allowedPackages the packages, with their subpackages, in which subtypes of the declared
 *     types may lie
 * @param throwFailures whether a failed read or write throws, instead of being logged
 * @param prefix the start of the name of each cache in the ring; null for the default
 * @param transactionAware whether changes wait for the commit of the caller's Spring transaction
 */
@ConfigurationProperties(prefix = "kringle.cache", ignoreUnknownFields = false)
public record KringleCacheProperties(
    @DefaultValue("10m") Duration timeToLive,
    @DefaultValue("0") DataSize maxSize,
    @DefaultValue("1m") Duration loadTimeout,
    @DefaultValue("0") DataSize nearCacheSize,
    @DefaultValue("1s") Duration nearCacheStaleness,
    @DefaultValue Map<String, PerCache> caches,
    @DefaultValue List<String> allowedPackages,
    @DefaultValue("false") boolean throwFailures,
    @Nullable String prefix,
    @DefaultValue("true") boolean transactionAware) {

  /** Throws {@link IllegalArgumentException} if a value is out of range. */
  public KringleCacheProperties {
    new PerCache(timeToLive, maxSize, loadTimeout, nearCacheSize, nearCacheStaleness);
    caches = Map.copyOf(caches);
    allowedPackages = List.copyOf(allowedPackages);
  }

  /**
   * The properties of one cache. Null selects the default. Times range from 1 ms to ten years.
   *
   * @param timeToLive how long an entry stays after it was written; zero for the maximum
   * @param maxSize the maximum size of the cache in the whole ring; zero for none of its own
   * @param loadTimeout how long a call with {@code sync = true} waits for another, and how long it
   *     may keep others waiting
   * @param nearCacheSize the maximum size of the near cache; zero for no near cache
   * @param nearCacheStaleness how long the near cache serves a value without asking the ring
   */
  public record PerCache(
      @Nullable Duration timeToLive,
      @Nullable DataSize maxSize,
      @Nullable Duration loadTimeout,
      @Nullable DataSize nearCacheSize,
      @Nullable Duration nearCacheStaleness) {
    /** Throws {@link IllegalArgumentException} if a value is out of range. */
    public PerCache {
      check("time-to-live", Duration.ZERO.equals(timeToLive) ? null : timeToLive);
      check("max-size", maxSize);
      check("load-timeout", loadTimeout);
      check("near-cache-size", nearCacheSize);
      check("near-cache-staleness", nearCacheStaleness);
    }
  }

  private static void check(String property, @Nullable Duration time) {
    if (time != null && (time.compareTo(CacheOptions.MAX_TTL) > 0 || time.toMillis() < 1)) {
      throw new IllegalArgumentException(property + " must be 1 ms to 10 years, was " + time);
    }
  }

  private static void check(String property, @Nullable DataSize size) {
    if (size != null && size.isNegative()) {
      throw new IllegalArgumentException(property + " must not be negative, was " + size);
    }
  }

  /**
   * Returns a copy that allows an application's packages, and whose prefix defaults to its name.
   *
   * @param name asked only if no prefix is set
   */
  public KringleCacheProperties forApplication(Supplier<String> name, List<String> packages) {
    List<String> all = Stream.concat(allowedPackages.stream(), packages.stream()).toList();
    return new KringleCacheProperties(
        timeToLive,
        maxSize,
        loadTimeout,
        nearCacheSize,
        nearCacheStaleness,
        caches,
        all,
        throwFailures,
        prefix == null ? name.get() + ":" : prefix,
        transactionAware);
  }

  String nameInRing(String cache) {
    return CacheKeys.name(requireNonNullElse(prefix, "") + cache);
  }

  CacheOptions optionsOf(String cache) {
    PerCache own = caches.getOrDefault(cache, new PerCache(null, null, null, null, null));
    Duration ttl = requireNonNullElse(own.timeToLive(), timeToLive);
    long maxBytes = requireNonNullElse(own.maxSize(), maxSize).toBytes();
    long nearBytes = requireNonNullElse(own.nearCacheSize(), nearCacheSize).toBytes();
    Duration staleness = requireNonNullElse(own.nearCacheStaleness(), nearCacheStaleness);
    CacheOptions options =
        CacheOptions.DEFAULT
            .withTtl(ttl.isZero() ? CacheOptions.MAX_TTL : ttl)
            .withLoadTimeout(requireNonNullElse(own.loadTimeout(), loadTimeout));
    options = maxBytes == 0 ? options : options.withMaxBytes(maxBytes);
    return nearBytes == 0 ? options : options.withNearCache(nearBytes, staleness);
  }
}
