package io.kringle.tasks.runtime;

import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.tasks.TasksStats;
import io.kringle.tasks.protocol.Tasks;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Holds a node's task queue protocol; each start of the node creates a new instance. */
public record TasksLayer(Tasks tasks) implements Layer {
  static final String QUEUES = "queues";
  static final String SUSPENDED_QUEUES = "suspended-queues";

  public static Tasks tasks(ProtocolStack stack) {
    return stack.layer(TasksLayer.class).tasks;
  }

  @Override
  public void stop(Runnable done) {
    tasks.stop(done);
  }

  @Override
  public void health(HealthReport report) {
    tasks.stats().warnings().forEach(report::warning);
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    TasksStats stats = tasks.stats();
    metrics
        .counter("tasks.attempts.done", stats.done())
        .counter("tasks.attempts.failed", stats.failed());
  }

  @Override
  public Map<String, List<String>> resources() {
    Map<String, List<String>> names = new TreeMap<>();
    names.put(QUEUES, tasks.led());
    if (!tasks.suspended().isEmpty()) {
      names.put(SUSPENDED_QUEUES, tasks.suspended());
    }
    return names;
  }

  @Override
  public void checkInvariants() {
    tasks.checkInvariants();
  }
}
