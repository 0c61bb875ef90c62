package io.kringle.samples;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.kringle.Kringle;
import io.kringle.bucket4j.KringleProxyManager;
import java.time.Duration;

/** Limits each customer to 100 requests a minute, with a counter or with a token bucket. */
public final class RateLimits {
  private final Kringle node;
  private final ProxyManager<String> buckets;
  private final BucketConfiguration perMinute;

  RateLimits(Kringle node) {
    this.node = node;
    buckets =
        KringleProxyManager.builder(node, "limits").requestTimeout(Duration.ofSeconds(10)).build();
    perMinute =
        BucketConfiguration.builder()
            .addLimit(limit -> limit.capacity(100).refillGreedy(100, Duration.ofMinutes(1)))
            .build();
  }

  boolean admitByCounter(String customer) {
    long requests =
        node.store().increment("requests/" + customer, 1, Duration.ofMinutes(1)).await();
    return requests <= 100;
  }

  boolean admitByBucket(String customer) {
    Bucket bucket = buckets.getProxy(customer, () -> perMinute);
    return bucket.tryConsume(1);
  }

  /** Sends too many requests to a ring of one node. */
  public static void main(String[] arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      RateLimits limits = new RateLimits(node);
      int byCounter = 0;
      int byBucket = 0;
      for (int i = 0; i < 150; i++) {
        byCounter += limits.admitByCounter("ada") ? 1 : 0;
        byBucket += limits.admitByBucket("ada") ? 1 : 0;
      }
      System.out.println("admitted by the counter: " + byCounter + ", by the bucket: " + byBucket);
    }
  }
}
