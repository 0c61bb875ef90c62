package io.kringle.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters of the JVM and the process on demand. They slow the start down, and most
 * applications have their own. Thread-safe.
 */
public final class JvmMeters {
  /** Counts garbage collections from the first {@link #bind} until {@link #close}. */
  private @Nullable JvmGcMetrics collections;

  private boolean closed;

  /** Registers the meters, unless that has happened or this object is closed. */
  public synchronized void bind(MeterRegistry registry) {
    if (collections == null && !closed) {
      collections = new JvmGcMetrics();
      collections.bindTo(registry);
      new JvmMemoryMetrics().bindTo(registry);
      new JvmThreadMetrics().bindTo(registry);
      new ProcessorMetrics().bindTo(registry);
      new UptimeMetrics().bindTo(registry);
      new FileDescriptorMetrics().bindTo(registry);
    }
  }

  /** Stops listening to the garbage collector. */
  public synchronized void close() {
    closed = true;
    if (collections != null) {
      collections.close();
    }
  }
}
