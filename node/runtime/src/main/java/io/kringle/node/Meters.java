package io.kringle.node;

import io.kringle.node.spi.MetricsSnapshot;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds the metrics of a node. The layers' values are copied in at each scrape, so counting costs
 * the node nothing.
 */
final class Meters {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Map<String, Double> latest = new ConcurrentHashMap<>();

  Meters() {
    registry.config().meterFilter(new MeterConventions());
  }

  MeterRegistry registry() {
    return registry;
  }

  /**
   * Copies the layers' values, and returns all meters in the Prometheus text format. Thread-safe.
   */
  synchronized String scrape(MetricsSnapshot metrics) {

    metrics
        .counters()
        .forEach(
            (name, value) -> {
              if (latest.put(name, value) == null) {
                FunctionCounter.builder(name, latest, values -> values.getOrDefault(name, 0.0))
                    .register(registry);
              }
            });
    metrics
        .gauges()
        .forEach(
            (name, value) -> {
              if (latest.put(name, value) == null) {
                Gauge.builder(name, latest, values -> values.getOrDefault(name, 0.0))
                    .register(registry);
              }
            });
    return registry.scrape();
  }
}
