package io.kringle.tasks.runtime;

import io.kringle.KringleTasks;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import io.kringle.tasks.KeyedEnqueues;
import io.kringle.tasks.QueueListing;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskWireNumbers;
import io.kringle.tasks.protocol.TaskPermissions;
import io.kringle.tasks.protocol.Tasks;
import java.util.List;

/** Installs task queues and schedules in a node. */
public final class TasksFeature implements Feature {
  @Override
  public int order() {
    return 300;
  }

  @Override
  public void messages(Schema schema) {
    TaskWireNumbers.register(schema);
    TaskPermissions.declare(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("tasks.", TasksConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("enqueue", "task_run", "queue_manage");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleTasks.class, KeyedEnqueues.class, QueueListing.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    return new Tasks(context.services(), context.settings().get(TasksConfig.class));
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new LiveTasks(context);
  }
}
