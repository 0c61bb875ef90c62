package io.kringle.tasks.runtime;

import io.kringle.QueueStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;

/** Maintains the metrics of each queue that has a partition led by this node. */
final class QueueMeters {
  /** The maximum number of queues with their own label; the rest share {@link #OVERFLOW_LABEL}. */
  static final int MAX_LABELS = 200;

  private static final String OVERFLOW_LABEL = "*";

  private final MeterRegistry registry;
  private final Map<String, MultiGauge> gauges = new HashMap<>();

  /** The values by gauge and label. Rows read them here, so an update registers no row again. */
  private final Map<String, Map<String, Double>> latest = new ConcurrentHashMap<>();

  QueueMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  void update(List<QueueStatus> queues) {
    update("waiting", queues, QueueStatus::waiting, Double::sum);
    update("running", queues, QueueStatus::running, Double::sum);
    update("dead", queues, QueueStatus::dead, Double::sum);
    update("oldest.due.seconds", queues, queue -> queue.oldest().toMillis() / 1e3, Math::max);
  }

  private void update(
      String name,
      List<QueueStatus> queues,
      ToDoubleFunction<QueueStatus> value,
      BinaryOperator<Double> together) {
    Map<String, Double> values = new HashMap<>();
    values.put(OVERFLOW_LABEL, 0.0);
    for (QueueStatus queue : queues) {
      values.merge(
          values.size() <= MAX_LABELS ? queue.name() : OVERFLOW_LABEL,
          value.applyAsDouble(queue),
          together);
    }
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    latest.put(name, values);
    for (String label : values.keySet()) {
      rows.add(
          MultiGauge.Row.of(
              Tags.of("queue", label),
              () -> latest.getOrDefault(name, Map.of()).getOrDefault(label, 0.0)));
    }
    gauges
        .computeIfAbsent(
            name, none -> MultiGauge.builder("kringle.tasks." + name).register(registry))
        .register(rows);
  }
}
