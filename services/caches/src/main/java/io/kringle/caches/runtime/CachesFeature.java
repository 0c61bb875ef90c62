package io.kringle.caches.runtime;

import io.kringle.KringleCaches;
import io.kringle.caches.CachesConfig;
import io.kringle.caches.messages.CacheWireNumbers;
import io.kringle.caches.protocol.CachePermissions;
import io.kringle.caches.protocol.CachesLayer;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import java.util.List;

/** Installs caches in a node. */
public final class CachesFeature implements Feature {

  @Override
  public int order() {
    return 800;
  }

  @Override
  public void messages(Schema schema) {
    CacheWireNumbers.register(schema);
    CachePermissions.declare(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("caches.", CachesConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("cache_get", "cache_put", "cache_invalidate", "cache_manage");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleCaches.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    return new CachesLayer(context.services(), context.settings().get(CachesConfig.class));
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new LiveCaches(context);
  }
}
