package io.kringle.sagas.runtime;

import io.kringle.KringleSagas;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import io.kringle.sagas.SagaListing;
import io.kringle.sagas.SagasConfig;
import io.kringle.sagas.messages.SagaWireNumbers;
import io.kringle.sagas.protocol.SagaPermissions;
import io.kringle.sagas.protocol.Sagas;
import io.kringle.tasks.TasksConfig;
import java.util.List;

/** Installs sagas in a node. They need the module of task queues. */
public final class SagasFeature implements Feature {
  @Override
  public int order() {
    return 350;
  }

  @Override
  public void messages(Schema schema) {
    SagaWireNumbers.register(schema);
    SagaPermissions.declare(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("sagas.", SagasConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("saga_start", "saga_manage");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleSagas.class, SagaListing.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    return new Sagas(
        context.services(),
        context.settings().get(SagasConfig.class),
        context.settings().get(TasksConfig.class));
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new LiveSagas(context);
  }
}
