package io.kringle.spring.cache;

import io.kringle.CacheOptions;
import io.kringle.KringleCaches;
import io.kringle.KringleClock;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.ObjectMapper;

/**
 * Provides Spring caches that all nodes of a ring share. A cache and its meters are created on
 * first use. Thread-safe.
 */
public final class KringleCacheManager implements CacheManager {
  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronization",
          KringleCacheManager.class.getClassLoader());

  private final KringleCaches ring;
  private final KringleClock clock;
  private final ObjectMapper mapper;
  private final KringleCacheProperties properties;
  private final CachedMethods methods;
  private final Optional<MeterRegistry> meters;
  private final @Nullable ClassLoader classes = ClassUtils.getDefaultClassLoader();
  private final AtomicLong outageEndNanos = new AtomicLong(System.nanoTime());
  private final Map<String, Cache> caches = new ConcurrentHashMap<>();

  /** Creates a manager whose caches convert values to JSON with the given mapper. */
  public KringleCacheManager(
      KringleCaches ring,
      KringleClock clock,
      ObjectMapper mapper,
      KringleCacheProperties properties,
      CachedMethods methods,
      Optional<MeterRegistry> meters) {
    this.ring = ring;
    this.clock = clock;
    this.mapper = mapper;
    this.properties = properties;
    this.methods = methods;
    this.meters = meters;
  }

  @Override
  public Cache getCache(String name) {
    Cache cache = caches.computeIfAbsent(name, this::create);
    return cache instanceof TransactionAwareCache aware ? aware.forCaller() : cache;
  }

  private Cache create(String name) {
    AllowedTypes types =
        new AllowedTypes(properties.allowedPackages(), () -> methods.typesOf(name), classes);
    CacheValues values = new CacheValues(mapper, types, value -> methods.canReturn(name, value));
    CacheOptions options = properties.optionsOf(name).withCodec(values);
    Failures failures = new Failures(name, properties.throwFailures(), outageEndNanos);
    RingCache cache =
        new RingCache(
            name,
            ring.cache(properties.nameInRing(name), Cached.class, options),
            types,
            failures,
            clock);
    meters.ifPresent(registry -> new CacheMeters(cache, ring, failures).bindTo(registry));
    return HAS_TRANSACTIONS && properties.transactionAware()
        ? new TransactionAwareCache(cache, values, failures)
        : cache;
  }

  @Override
  public Collection<String> getCacheNames() {
    return List.copyOf(caches.keySet());
  }
}
