package io.kringle.entities.runtime;

import io.kringle.KringleEntities;
import io.kringle.common.settings.SettingsReader;
import io.kringle.entities.EntitiesConfig;
import io.kringle.entities.EntityListing;
import io.kringle.entities.messages.EntityWireNumbers;
import io.kringle.entities.protocol.EntitiesLayer;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import java.util.List;

/** Installs entities in a node. */
public final class EntitiesFeature implements Feature {
  @Override
  public int order() {
    return 850;
  }

  @Override
  public void messages(Schema schema) {
    EntityWireNumbers.register(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("entities.", EntitiesConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("entity", "entity_manage");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleEntities.class, EntityListing.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    return new EntitiesLayer(context);
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new LiveEntities(context);
  }
}
