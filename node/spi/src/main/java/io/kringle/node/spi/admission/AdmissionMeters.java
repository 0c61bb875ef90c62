package io.kringle.node.spi.admission;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.function.DoubleSupplier;

/** Records metrics on the admission of requests to a node's resources. Not thread-safe. */
final class AdmissionMeters {
  /**
   * The maximum number of service and resource pairs with their own counter; the rest share one.
   */
  static final int MAX_LABELS = 200;

  private final MeterRegistry registry;
  private final Map<Tags, Counter> refusals = new HashMap<>();
  private final Counter further;

  AdmissionMeters(MeterRegistry registry) {
    this.registry = registry;
    further = counter(labels("*", "*"));
  }

  /** Registers the gauges of a resource. Any thread may call {@code used}. */
  void register(String resource, double declared, DoubleSupplier used) {
    Gauge.builder("kringle.capacity.declared", () -> declared)
        .tag("resource", resource)
        .register(registry);
    Gauge.builder("kringle.capacity.used", used::getAsDouble)
        .tag("resource", resource)
        .register(registry);
  }

  void refused(String service, String resource) {
    Tags labels = labels(service, resource);
    Counter counter =
        refusals.size() < MAX_LABELS
            ? refusals.computeIfAbsent(labels, this::counter)
            : refusals.getOrDefault(labels, further);
    counter.increment();
  }

  private Counter counter(Tags labels) {
    return registry.counter("kringle.refused", labels);
  }

  private static Tags labels(String service, String resource) {
    return Tags.of("service", service, "resource", resource);
  }
}
