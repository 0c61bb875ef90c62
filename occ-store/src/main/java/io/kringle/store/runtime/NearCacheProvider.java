package io.kringle.store.runtime;

import io.kringle.NearCacheOptions;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.store.KeyValues;
import io.kringle.store.NearCache;
import java.util.Optional;
import java.util.function.Function;

/**
 * Provides the node's local read cache, and creates a new one after a restart. Used on the node's
 * event loop only.
 */
final class NearCacheProvider implements Function<ProtocolStack, KeyValues> {
  private final NearCacheOptions options;
  private Optional<ProtocolStack> owner = Optional.empty();
  private Optional<NearCache> cache = Optional.empty();

  NearCacheProvider(NearCacheOptions options) {
    this.options = options;
  }

  @Override
  public KeyValues apply(ProtocolStack stack) {
    if (owner.filter(stack::equals).isEmpty()) {
      owner = Optional.of(stack);
      cache = Optional.of(stack.layer(StoreLayer.class).nearCache(options));
    }
    return cache.orElseThrow();
  }
}
