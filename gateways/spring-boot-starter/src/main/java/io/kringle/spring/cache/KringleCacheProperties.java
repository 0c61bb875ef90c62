package io.kringle.spring.cache;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code kringle.cache.*} properties.
 *
 * @param timeToLive how long an entry stays after it was written, 1 ms to 100 years; zero for no
 *     expiry
 * @param caches the properties of individual caches, by name
 * @param allowedPackages the packages, with their subpackages, whose classes may be cached
 */
@ConfigurationProperties(prefix = "kringle.cache", ignoreUnknownFields = false)
public record KringleCacheProperties(
    @DefaultValue("10m") Duration timeToLive,
    @DefaultValue Map<String, PerCache> caches,
    @DefaultValue List<String> allowedPackages) {
  private static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(36_500);

  /** Validates the range and copies the collections. */
  public KringleCacheProperties {
    check(timeToLive);
    caches = Map.copyOf(caches);
    allowedPackages = List.copyOf(allowedPackages);
  }

  /**
   * The properties of one cache.
   *
   * @param timeToLive replaces the default time to live
   */
  public record PerCache(Duration timeToLive) {
    /** Validates the range. */
    public PerCache {
      check(timeToLive);
    }
  }

  private static void check(Duration timeToLive) {
    if (!timeToLive.isZero()
        && (timeToLive.compareTo(MAX_TIME_TO_LIVE) > 0 || timeToLive.toMillis() < 1)) {
      throw new IllegalArgumentException(
          "time-to-live must be 1 ms to 100 years, or 0 for no expiry, was " + timeToLive);
    }
  }

  /** Returns a copy that allows further packages. */
  public KringleCacheProperties alsoAllowing(List<String> packages) {
    return new KringleCacheProperties(
        timeToLive, caches, Stream.concat(allowedPackages.stream(), packages.stream()).toList());
  }

  Optional<Duration> timeToLiveOf(String cache) {
    PerCache own = caches.get(cache);
    return Optional.of(own == null ? timeToLive : own.timeToLive()).filter(time -> !time.isZero());
  }
}
