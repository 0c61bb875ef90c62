package io.kringle.store.runtime;

import io.kringle.KringleStore;
import io.kringle.StoreWatch;
import io.kringle.WriteResult;
import io.kringle.common.RequestKey;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.replication.WatchTarget;
import io.kringle.store.GatewayStore;
import io.kringle.store.StoreConfig;
import io.kringle.store.protocol.Store;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Installs the key-value store in a node. */
public final class StoreFeature implements Feature {
  @Override
  public int order() {
    return 100;
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("store.", StoreConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of(
        "get",
        "get_stale",
        "get_all",
        "put",
        "write_all",
        "update",
        "transact",
        "commit",
        "increment",
        "set_expiry",
        "delete",
        "raise_fence",
        "remove_fence",
        "scan",
        "count",
        "watch");
  }

  @Override
  public Layer layer(LayerContext context) {
    StoreConfig config = context.settings().get(StoreConfig.class);
    return new StoreLayer(
        context.world(),
        new Store(context.world(), context.records(), config),
        context.records().transactions());
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new Api(
        new LiveStore(
            context.calls(),
            new StoreWatches(context.calls()),
            StoreLayer::store,
            context.handlers(),
            context.handlers().concurrent(LiveStore.UPDATES),
            context.handlers().concurrent("the function of a transaction"),
            context.payloadTypes(),
            0,
            Optional.empty()));
  }

  private record Api(LiveStore store) implements FeatureRuntime, GatewayStore {
    @Override
    public Map<Class<?>, Object> apis() {
      return Map.of(KringleStore.class, store, GatewayStore.class, this);
    }

    @Override
    public KringleStore once(RequestKey key) {
      return store.once(key);
    }

    @Override
    public CompletionStage<WriteResult> replace(
        String key,
        long version,
        byte[] value,
        Optional<String> contentType,
        Optional<RequestKey> once,
        Optional<Long> fence) {
      LiveStore view = once.map(store::once).orElse(store);
      return fence.map(view::guardedBy).orElse(view).replace(key, version, value, contentType);
    }

    @Override
    public CompletionStage<StoreWatch> watch(
        String what, boolean isPrefix, String position, Listener listener) {
      WatchTarget target = isPrefix ? WatchTarget.prefix(what) : WatchTarget.key(what);
      return store
          .watches()
          .open(
              target.resumable(),
              ResumeToken.parse(position, target),
              listener,
              store.handlers().onLoop());
    }

    @Override
    public void restarted() {
      store.watches().reopen();
    }

    @Override
    public void failed() {
      store.watches().close("the node has failed");
    }

    @Override
    public void close() {
      store.watches().close("the node has stopped");
    }
  }
}
