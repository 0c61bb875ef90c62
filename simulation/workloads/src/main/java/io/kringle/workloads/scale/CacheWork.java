package io.kringle.workloads.scale;

import io.kringle.KringleCache;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.protocol.CacheLayout;
import io.kringle.sim.fleet.Application;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Reads entries of one cache, and computes the missing ones, in the scalability simulation. An
 * entry's value is its key.
 */
final class CacheWork extends Work {
  private static final String NAME = "shared";
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final int KEYS_PER_TEAM = 50;

  CacheWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  @Override
  public void act(Application node) {
    KringleCache<String> cache = node.kringle().caches().cache(NAME, String.class);
    String key = team(node) + "/" + context.random().between(1, KEYS_PER_TEAM);
    outcomes.follow(
        MeasuredOperation.of(node, "cache get", CacheLayout.shardOf(new CacheKey(NAME, key))),
        cache.getAsync(key, CompletableFuture::completedFuture),
        value -> {
          if (!value.equals(key)) {
            outcomes.lost("cache entry", key + " is " + value);
          }
        });
  }
}
