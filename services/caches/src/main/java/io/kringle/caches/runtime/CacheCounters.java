package io.kringle.caches.runtime;

import io.kringle.CacheStats;
import io.kringle.common.RateLimiter;
import io.kringle.common.io.Logs;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/** Counts one cache's hits and misses, and logs values that are not stored. Thread-safe. */
final class CacheCounters {

  private static final Logger LOG = Logs.get(CacheCounters.class);
  private static final double WARNINGS_PER_SECOND = 1.0 / 60;

  final LongAdder remoteHits = new LongAdder();
  final LongAdder nearHits = new LongAdder();
  final LongAdder misses = new LongAdder();
  final LongAdder puts = new LongAdder();
  final LongAdder invalidations = new LongAdder();
  final LongAdder loads = new LongAdder();
  final LongAdder loadFailures = new LongAdder();
  final LongAdder rejections = new LongAdder();
  private final RateLimiter warnings = new RateLimiter(WARNINGS_PER_SECOND, 1);

  /** Logs at most one warning a minute. */
  synchronized void warn(long nanos, String message) {
    if (warnings.tryTake(1, nanos)) {
      LOG.warn("{}", message);
    }
  }

  CacheStats snapshot() {
    long near = nearHits.sum();
    return new CacheStats(
        remoteHits.sum() + near,
        near,
        misses.sum(),
        puts.sum(),
        invalidations.sum(),
        loads.sum(),
        loadFailures.sum(),
        rejections.sum());
  }
}
