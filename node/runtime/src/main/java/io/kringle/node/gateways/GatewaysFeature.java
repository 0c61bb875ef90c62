package io.kringle.node.gateways;

import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import io.kringle.spi.GatewayLinks;

/** Installs {@link GatewayLinks}, which every node has. */
public final class GatewaysFeature implements Feature {
  @Override
  public int order() {
    return 20;
  }

  @Override
  public void messages(Schema schema) {
    schema.addCarried(920, GatewaysLayer.Relayed.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    return new GatewaysLayer(context);
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new LiveGateways(context);
  }
}
