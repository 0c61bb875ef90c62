package io.kringle.store.runtime;

import io.kringle.CommitResult;
import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.StorePage;
import io.kringle.StoreWatch;
import io.kringle.WriteResult;
import io.kringle.common.RequestKey;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.LiveSinks;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.Effect;
import io.kringle.replication.WatchTarget;
import io.kringle.ring.Schema;
import io.kringle.store.GatewayStore;
import io.kringle.store.StoreConfig;
import io.kringle.store.protocol.FormatCheck;
import io.kringle.store.protocol.Store;
import io.kringle.store.protocol.WaitingEffects;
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
  public void messages(Schema schema) {
    FormatCheck.register(schema);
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
        "query",
        "index_manage",
        "watch");
  }

  @Override
  public Layer layer(LayerContext context) {
    StoreConfig config = context.settings().get(StoreConfig.class);
    FormatCheck format = new FormatCheck(context.routing(), context.ring().self().id());
    return new StoreLayer(
        context.world(),
        new Store(context.world(), context.records(), config, format::require),
        context.records(),
        format,
        new WaitingEffects(context.world()));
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
            Optional.empty()),
        context.node());
  }

  private record Api(LiveStore store, Kringle node) implements FeatureRuntime, GatewayStore {
    @Override
    public void attach(ProtocolStack stack) {
      if (!stack.ring().self().isClient()) {
        stack
            .layer(StoreLayer.class)
            .serve(stack, new LiveSinks(node, task -> store.calls().enter(stack, task)));
      }
    }

    @Override
    public CompletionStage<CommitResult> commit(
        Commit request, Optional<RequestKey> once, Optional<Long> fence) {
      return store
          .calls()
          .validating(() ->
              view(once, fence)
                  .commit(
                      request.conditions(),
                      request.writes(),
                      request.reads(),
                      request.outputs().stream().map(this::effect).toList()));
    }

    // Justification: the handle was created for bytes.
    @SuppressWarnings("unchecked")
    private Effect effect(Output output) {
      Object handle =
          output.to().isQueue()
              ? node.tasks().queue(output.to().name(), byte[].class)
              : node.topics().topic(output.to().name(), byte[].class);
      return ((OutboxReceivers.Handle<byte[]>) handle)
          .effect(output.payload().array(), output.options())
          .with(0, output.payer());
    }

    private LiveStore view(Optional<RequestKey> once, Optional<Long> fence) {
      LiveStore view = once.map(store::once).orElse(store);
      return fence.map(view::guardedBy).orElse(view);
    }

    @Override
    public CompletionStage<List<IndexStatus>> indexes() {
      return new LiveIndexes(store.calls(), "").list();
    }

    @Override
    public CompletionStage<StorePage> query(String map, IndexQuery query) {
      return new LiveIndexes(store.calls(), map).query(query);
    }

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
      return view(once, fence).replace(key, version, value, contentType);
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
