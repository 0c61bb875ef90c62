package io.kringle.store.runtime;

import io.kringle.NearCacheOptions;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.store.protocol.KeyValues;
import io.kringle.store.protocol.NearCache;
import java.util.Optional;
import java.util.function.Function;

/**
 * Provides the node's local read cache, and creates a new one after a restart. Only {@link #close}
 * may be called outside the node's event loop.
 */
final class NearCacheProvider implements Function<ProtocolStack, KeyValues> {
  private final NearCacheOptions options;
  private volatile boolean closed;
  private volatile Optional<ProtocolStack> owner = Optional.empty();
  private Optional<NearCache> cache = Optional.empty();

  NearCacheProvider(NearCacheOptions options) {
    this.options = options;
  }

  @Override
  public KeyValues apply(ProtocolStack stack) {
    if (owner.filter(stack::equals).isEmpty()) {
      owner = Optional.of(stack);
      cache = Optional.empty();
    }
    // Read after owner is written, so a concurrent close either prevents the cache or sees it.
    if (closed) {
      return StoreLayer.store(stack);
    }
    if (cache.isEmpty()) {
      cache = Optional.of(stack.layer(StoreLayer.class).nearCache(options));
    }
    return cache.orElseThrow();
  }

  void close(CallQueue calls) {
    closed = true;
    owner.ifPresent(stack -> calls.enter(stack, () -> cache.ifPresent(NearCache::close)));
  }
}
