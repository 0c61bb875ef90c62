package io.kringle.node.hosts;

import io.kringle.common.Result;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Installs {@link io.kringle.node.spi.hosts.Hosts}, which every node has. */
public final class HostsFeature implements Feature {
  @Override
  public int order() {
    return 10;
  }

  @Override
  public void messages(Schema schema) {
    HostMessage.register(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("", HostSettings.class));
  }

  @Override
  public Layer layer(LayerContext context) {
    return new HostsLayer(context).listen();
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new Draining(context.calls());
  }

  private record Draining(CallQueue calls) implements FeatureRuntime {
    @Override
    public Map<Class<?>, Object> apis() {
      return Collections.emptyMap();
    }

    @Override
    public CompletionStage<Void> drain() {
      return calls
          .<Boolean>cleanUp((stack, done) ->
              stack.layer(HostsLayer.class).local.drain(() -> done.accept(Result.ok(true))))
          .onLoop()
          .handle((drained, failure) -> null);
    }
  }
}
