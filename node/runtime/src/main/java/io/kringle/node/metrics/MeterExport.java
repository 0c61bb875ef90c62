package io.kringle.node.metrics;

import io.kringle.common.io.Logs;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Mirrors a node's meters in the application's registry, until it is closed. Thread-safe.
 *
 * <p>A composite registry cannot do this: if the application's registry is a composite itself,
 * Micrometer bypasses its filters and never removes meters from it.
 */
final class MeterExport {
  private static final Logger LOG = Logs.get(MeterExport.class);

  private final MeterRegistry target;
  private final String endpoint;

  /** The meters in the target, by the id of the original. */
  private final Map<Meter.Id, Meter> copies = new HashMap<>();

  private boolean closed;

  MeterExport(MeterRegistry target, String endpoint) {
    this.target = target;
    this.endpoint = endpoint;
  }

  /** Excludes the meters of the JVM, which the application has itself. */
  static boolean includes(Meter.Id id) {
    return id.getName().startsWith("kringle.");
  }

  // Justification for the broad catch: this may run on the event loop, and the application's
  // registry must not be able to end the node.
  @SuppressWarnings("IllegalCatch")
  synchronized void add(Meter meter) {
    Meter.Id id = meter.getId();
    if (!closed && includes(id)) {
      try {
        copies.computeIfAbsent(id, absent -> copy(meter));
      } catch (RuntimeException rejected) {
        LOG.warn("the application's registry rejected the meter {}", id.getName(), rejected);
      }
    }
  }

  private Meter copy(Meter meter) {
    String name = meter.getId().getName();
    String help = meter.getId().getDescription();
    Tags tags = Tags.of(meter.getId().getTags()).and("kringle.node", endpoint);
    if (meter instanceof ForwardingTimer timer) {
      return timer.alsoRecordIn(Timer.builder(name).description(help).tags(tags).register(target));
    }
    if (meter instanceof Counter || meter instanceof FunctionCounter) {
      return FunctionCounter.builder(name, meter, MeterExport::value)
          .description(help)
          .tags(tags)
          .register(target);
    }
    return Gauge.builder(name, meter, MeterExport::value)
        .description(help)
        .tags(tags)
        .register(target);
  }

  private static double value(Meter meter) {
    return meter.measure().iterator().next().getValue();
  }

  synchronized void remove(Meter meter) {
    Meter copy = copies.remove(meter.getId());
    if (copy != null) {
      target.remove(copy);
    }
  }

  synchronized void close() {
    closed = true;
    copies.values().forEach(target::remove);
    copies.clear();
  }
}
