package io.kringle.node.spi;

import io.kringle.common.Result;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Records the latency of operations, by name and outcome. The number of series is bounded by the
 * operations in the code and the kinds of failure. Thread-safe.
 */
public final class OperationTimers {
  private static final String OK = "ok";

  private final MeterRegistry registry;
  private final Map<String, Map<String, Timer>> timers = new ConcurrentHashMap<>();

  public OperationTimers(MeterRegistry registry) {
    this.registry = registry;
  }

  void record(String name, Result<?> result, long nanos) {
    String outcome =
        result instanceof Result.Failed<?> failed
            ? failed.failure().kind().name().toLowerCase(Locale.ROOT)
            : OK;
    timers
        .computeIfAbsent(name, each -> new ConcurrentHashMap<>())
        .computeIfAbsent(
            outcome,
            each -> registry.timer("kringle.operation", "operation", name, "outcome", outcome))
        .record(nanos, TimeUnit.NANOSECONDS);
  }
}
