package io.kringle.node.metrics;

import io.kringle.KringleClock;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.MetricsSnapshot.Series;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the metrics of a node. The layers' values are copied in at each scrape, so counting costs
 * the node nothing.
 */
public final class Meters {
  private static final Duration EXPORT_INTERVAL = Duration.ofSeconds(1);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT) {
        @Override
        protected Timer newTimer(
            Meter.Id id, DistributionStatisticConfig config, PauseDetector pauses) {
          Timer timer = super.newTimer(id, config, pauses);
          return MeterExport.includes(id) ? new ForwardingTimer(timer, pauses) : timer;
        }
      };
  private final Map<String, Double> latest = new ConcurrentHashMap<>();
  private final Map<Series, Gauge> series = new HashMap<>();
  private volatile Map<Series, Double> latestSeries = Map.of();
  private volatile @Nullable MeterExport export;

  public Meters() {
    registry.config().meterFilter(new MeterConventions());
  }

  public MeterRegistry registry() {
    return registry;
  }

  /**
   * Copies the layers' values, and returns all meters in the Prometheus text format. Thread-safe.
   */
  public synchronized String scrape(MetricsSnapshot metrics) {
    update(metrics);
    return registry.scrape();
  }

  /** Mirrors present and future meters in another registry, until {@link #endExport}. */
  public void export(MeterRegistry target, String endpoint) {
    MeterExport started = new MeterExport(target, endpoint);
    export = started;
    registry.config().onMeterAdded(started::add).onMeterRemoved(started::remove);
    registry.forEachMeter(started::add);
  }

  /** Copies the layers' values periodically, because the other registry cannot ask for them. */
  public void keepCurrent(
      Supplier<CompletionStage<MetricsSnapshot>> measure, KringleClock clock, Executor thread) {
    if (export != null) {
      measure
          .get()
          .thenAcceptAsync(this::update, thread)
          .whenComplete((updated, failure) ->
              clock.after(EXPORT_INTERVAL, () -> keepCurrent(measure, clock, thread)));
    }
  }

  /** Removes the mirrored meters from the other registry. */
  public void endExport() {
    MeterExport ending = export;
    export = null;
    if (ending != null) {
      ending.close();
    }
  }

  private void updateSeries(Map<Series, Double> values) {
    latestSeries = values;
    for (Series gone : List.copyOf(series.keySet())) {
      if (!values.containsKey(gone)) {
        registry.remove(Objects.requireNonNull(series.remove(gone)));
      }
    }
    values.keySet().forEach(each -> series.computeIfAbsent(each, this::register));
  }

  private Gauge register(Series added) {
    return Gauge.builder(added.name(), () -> latestSeries.getOrDefault(added, 0.0))
        .tags(added.labels().toArray(String[]::new))
        .register(registry);
  }

  private synchronized void update(MetricsSnapshot metrics) {
    updateSeries(metrics.labelled());
    for (String name : store(metrics.counters())) {
      FunctionCounter.builder(name, latest, all -> all.getOrDefault(name, 0.0)).register(registry);
    }
    for (String name : store(metrics.gauges())) {
      Gauge.builder(name, latest, all -> all.getOrDefault(name, 0.0)).register(registry);
    }
  }

  /** Stores values, and returns the names that are new. */
  private List<String> store(Map<String, Double> values) {
    List<String> added =
        values.keySet().stream().filter(name -> !latest.containsKey(name)).toList();
    latest.putAll(values);
    return added;
  }
}
