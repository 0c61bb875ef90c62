package io.kringle.store.runtime;

import io.kringle.NearCacheOptions;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.World;
import io.kringle.store.protocol.NearCache;
import io.kringle.store.protocol.Store;

/** Holds a node's key-value store; each start of the node creates a new instance. */
public record StoreLayer(World world, Store store) implements Layer {
  public static Store store(ProtocolStack stack) {
    return stack.layer(StoreLayer.class).store;
  }

  NearCache nearCache(NearCacheOptions options) {
    return new NearCache(world, store, options);
  }
}
