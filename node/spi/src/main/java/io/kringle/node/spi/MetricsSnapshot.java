package io.kringle.node.spi;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The metrics of a node at one moment, by name. */
public final class MetricsSnapshot {
  private final Map<String, Double> counters = new LinkedHashMap<>();
  private final Map<String, Double> gauges = new LinkedHashMap<>();

  private final Map<Series, Double> labelled = new LinkedHashMap<>();

  /** The name of a gauge with its labels, as alternating names and values. */
  public record Series(String name, List<String> labels) {}

  public MetricsSnapshot counter(String name, long value) {
    counters.put("kringle." + name, (double) value);
    return this;
  }

  /** Adds a counter of time, in seconds. */
  public MetricsSnapshot counter(String name, Duration time) {
    counters.put("kringle." + name, time.toNanos() / 1e9);
    return this;
  }

  public MetricsSnapshot gauge(String name, double value) {
    gauges.put("kringle." + name, value);
    return this;
  }

  /**
   * Adds one series of a gauge with labels. The series disappears when a later snapshot lacks it.
   * The caller must bound the number of series.
   *
   * @param labels alternating names and values
   */
  public MetricsSnapshot series(String name, long value, String... labels) {
    labelled.put(new Series("kringle." + name, List.of(labels)), (double) value);
    return this;
  }

  public Map<Series, Double> labelled() {
    return Collections.unmodifiableMap(labelled);
  }

  public Map<String, Double> counters() {
    return Collections.unmodifiableMap(counters);
  }

  public Map<String, Double> gauges() {
    return Collections.unmodifiableMap(gauges);
  }
}
