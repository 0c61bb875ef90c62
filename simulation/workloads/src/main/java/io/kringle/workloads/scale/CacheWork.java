package io.kringle.workloads.scale;

import io.kringle.KringleCache;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.protocol.CacheLayout;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reads and loads one cache in the scalability simulation. An entry's value is its key. */
final class CacheWork implements Work {
  private static final String NAME = "shared";
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final int KEYS_PER_TEAM = 50;

  private final ScaleContext context;

  CacheWork(ScaleContext context) {
    this.context = context;
  }

  @Override
  public void start(ScaleNode node) {
    KringleCache<String> cache = node.kringle().caches().cache(NAME, String.class);
    context.every(node, INTERVAL, () -> get(node, cache));
  }

  private void get(ScaleNode node, KringleCache<String> cache) {
    String key = node.team() + "/" + context.random().between(1, KEYS_PER_TEAM);
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "cache get", CacheLayout.shardOf(new CacheKey(NAME, key))),
            cache.getAsync(key, CompletableFuture::completedFuture),
            value -> {
              if (!value.equals(key)) {
                context.outcomes().lost("cache entry", key + " is " + value);
              }
            });
  }
}
