package io.kringle.store.runtime;

import io.kringle.NearCacheOptions;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.Transactions;
import io.kringle.ring.World;
import io.kringle.store.protocol.NearCache;
import io.kringle.store.protocol.Store;

/** Holds a node's key-value store; each start of the node creates a new instance. */
public record StoreLayer(World world, Store store, Transactions transactions) implements Layer {
  public static Store store(ProtocolStack stack) {
    return stack.layer(StoreLayer.class).store;
  }

  /** Otherwise a node that stops right after a commit would block its keys for seconds. */
  @Override
  public void stop(Runnable done) {
    transactions.drain(done);
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    metrics
        .counter("transactions.committed", store.transactions.commits())
        .counter("transactions.conflicts", store.transactions.conflicts())
        .counter("transactions.recovered", transactions.recovered());
  }

  NearCache nearCache(NearCacheOptions options) {
    return new NearCache(world, store, options);
  }
}
