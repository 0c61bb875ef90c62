package io.kringle.bucket4j;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Decides how long a bucket stays after a write. */
@FunctionalInterface
interface BucketExpiry {
  long NEVER = -1;

  /** Covers the skew of the instances' clocks, and a writer's search for its receipt. */
  Duration MARGIN = Duration.ofMinutes(1);

  /** Keeps an occasional caller from starting with few tokens every time. */
  Duration COLD_START_MARGIN = Duration.ofDays(1);

  /** Returns the time to live of a bucket; negative if it never expires. */
  long millis(RemoteBucketState bucket, long nowNanos);

  /**
   * Lets a bucket expire once it is full, unless a new bucket could admit more, or would lack
   * tokens or limits that the application has given to this one.
   */
  static long whenFull(RemoteBucketState bucket, long nowNanos) {
    if (BucketEntry.hasOwnConfiguration(bucket)) {
      return NEVER;
    }
    Duration margin = MARGIN;
    Bandwidth[] limits = bucket.getConfiguration().getBandwidths();
    for (int i = 0; i < limits.length; i++) {
      long capacity = limits[i].getCapacity();
      long initial = limits[i].getInitialTokens();
      if (initial > capacity || bucket.getState().getCurrentSize(i) > capacity) {
        return NEVER;
      }
      if (initial < capacity) {
        margin = COLD_START_MARGIN;
      }
    }
    long refillNanos = Math.max(0, bucket.calculateFullRefillingTime(nowNanos));
    return TimeUnit.NANOSECONDS.toMillis(refillNanos) + margin.toMillis();
  }
}
