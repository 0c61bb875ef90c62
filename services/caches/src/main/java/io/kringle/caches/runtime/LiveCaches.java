package io.kringle.caches.runtime;

import io.kringle.CacheOptions;
import io.kringle.CacheStatus;
import io.kringle.KringleCache;
import io.kringle.KringleCaches;
import io.kringle.KringleFuture;
import io.kringle.TypeToken;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.protocol.CachesLayer;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.json.PayloadTypes;
import java.util.List;
import java.util.Map;

/** Implements {@link KringleCaches}, and holds what all cache objects of a node share. */
final class LiveCaches implements KringleCaches, FeatureRuntime {

  final NodeContext context;
  final LocalWrites writes = new LocalWrites();

  final PendingValues pending = new PendingValues();
  final ReadBypass bypass = new ReadBypass();

  /** The keys whose loads are waiting for the current thread. */
  final ThreadLocal<List<CacheKey>> loading = ThreadLocal.withInitial(List::of);

  LiveCaches(NodeContext context) {
    this.context = context;
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringleCaches.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    pending.setLimit(stack.layer(CachesLayer.class).maxPendingBytes());
  }

  @Override
  public <T> KringleCache<T> cache(String name, Class<T> type, CacheOptions options) {
    return new LiveCache<>(this, name, types(options).of(type), options);
  }

  @Override
  public <T> KringleCache<T> cache(String name, TypeToken<T> type, CacheOptions options) {
    return new LiveCache<>(this, name, types(options).of(type), options);
  }

  private PayloadTypes types(CacheOptions options) {
    return options.codec().isPresent() ? new PayloadTypes(options.codec()) : context.payloadTypes();
  }

  @Override
  public KringleFuture<List<CacheStatus>> list(String prefix) {
    CallQueue calls = context.calls();
    return CallQueue.harmless(
        calls.validating(() -> {
          CacheMessage.Describe query = new CacheMessage.Describe(prefix);
          return calls.ask(
              "cache_manage", (stack, done) -> stack.layer(CachesLayer.class).list(query, done));
        }));
  }
}
