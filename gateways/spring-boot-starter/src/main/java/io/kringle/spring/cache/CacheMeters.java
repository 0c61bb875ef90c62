package io.kringle.spring.cache;

import io.kringle.CacheStatus;
import io.kringle.KringleCaches;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.io.Logs;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Reports the standard meters of one cache. The size and the evictions are those of the whole ring,
 * which is asked only when the meters are read. Thread-safe.
 */
final class CacheMeters extends CacheMeterBinder<RingCache> {
  private static final Logger LOG = Logs.get(CacheMeters.class);
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  private final RingCache cache;
  private final KringleCaches ring;
  private final Failures failures;

  /** Starts in the future, because binding reads each meter, and must not wait for the ring. */
  private final AtomicLong dueNanos = new AtomicLong(System.nanoTime() + MAX_AGE.toNanos());

  private volatile long entries;
  private volatile long evictions;
  private long evictionsOfLeaders;

  CacheMeters(RingCache cache, KringleCaches ring, Failures failures) {
    // Spring Boot gives other caches these tags, and Prometheus needs the same for all.
    super(
        cache, cache.getName(), Tags.of("name", cache.getName(), "cache.manager", "cacheManager"));
    this.cache = cache;
    this.ring = ring;
    this.failures = failures;
  }

  private void refresh() {
    long now = System.nanoTime();
    long due = dueNanos.get();
    if (now - due < 0 || !dueNanos.compareAndSet(due, now + MAX_AGE.toNanos())) {
      return;
    }
    KringleFuture<Void> update =
        failures.watch(ring.list(cache.getNativeCache().name())).thenAccept(this::update);
    try {
      update.await(failures.isOutage() ? Duration.ZERO : Failures.BRIEF_WAIT);
    } catch (KringleException | IllegalStateException unknown) {
      LOG.debug("Reporting an earlier size of the cache {}", cache.getName(), unknown);
    }
  }

  private synchronized void update(List<CacheStatus> caches) {
    String name = cache.getNativeCache().name();
    Optional<CacheStatus> status =
        caches.stream().filter(each -> each.name().equals(name)).findAny();
    entries = status.map(CacheStatus::entries).orElse(0L);
    // A new leader counts from zero, but a counter must not fall.
    long counted = status.map(CacheStatus::evictions).orElse(0L);
    evictions += Math.max(0, counted - evictionsOfLeaders);
    evictionsOfLeaders = counted;
  }

  @Override
  protected Long size() {
    refresh();
    return entries;
  }

  @Override
  protected Long evictionCount() {
    refresh();
    return evictions;
  }

  @Override
  protected long hitCount() {
    return cache.hits.sum();
  }

  @Override
  protected Long missCount() {
    return cache.misses.sum();
  }

  @Override
  protected long putCount() {
    return cache.getNativeCache().stats().puts();
  }

  @Override
  protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
    FunctionCounter.builder(
            "cache.removals", cache, own -> own.getNativeCache().stats().invalidations())
        .tags(getTagsWithCacheName())
        .description("Keys that this instance has invalidated")
        .register(registry);
    FunctionCounter.builder(
            "cache.failures",
            cache,
            own -> failures.count() + own.getNativeCache().stats().rejections())
        .tags(getTagsWithCacheName())
        .description("Reads that failed, and values that were not stored")
        .register(registry);
  }
}
