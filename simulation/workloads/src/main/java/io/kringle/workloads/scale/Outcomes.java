package io.kringle.workloads.scale;

import io.kringle.KringleException;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Arc;
import io.kringle.sim.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Counts a simulation's failed operations, and decides which of them departed nodes explain.
 *
 * <p>A departure explains a failure only if the departed node stored an id that the operation
 * needs, and departed during the operation or at most {@link #REPAIR_TIME} before it. Time alone
 * would explain everything, because some node of a large ring has always just departed. Nothing
 * explains the loss of acknowledged data, a wrong result, or a call that never completes. The calls
 * of a node that departs do not count.
 */
final class Outcomes {
  /** Covers the detection of a silent death, an election and the replacement of the replica. */
  static final Duration REPAIR_TIME = Duration.ofSeconds(30);

  private static final int MAX_EXAMPLES = 10;

  private final LongSupplier clock;
  private final List<Departure> departures = new ArrayList<>();
  private final Map<Long, MeasuredOperation> open = new LinkedHashMap<>();
  private final Map<String, Long> failures = new TreeMap<>();
  private final List<String> examples = new ArrayList<>();
  private long operations;
  private long unexplained;
  private long lost;

  private record Departure(long nanos, List<Arc> stored) {}

  Outcomes(LongSupplier clock) {
    this.clock = clock;
  }

  void departed(List<Arc> stored) {
    departures.add(new Departure(clock.getAsLong(), stored));
  }

  /** Returns whether a node departed lately that stored a part of this arc. */
  boolean isUnderRepair(Arc arc) {
    return departedSince(clock.getAsLong()).anyMatch(arc::overlaps);
  }

  private Stream<Arc> departedSince(long nanos) {
    return departures.stream()
        .filter(departure -> departure.nanos() >= nanos - REPAIR_TIME.toNanos())
        .flatMap(departure -> departure.stored().stream());
  }

  /** Counts a call that has just started, and passes on its result if it succeeds. */
  <T> void follow(MeasuredOperation operation, CompletionStage<T> call, Consumer<T> next) {
    follow(operation, call, next, () -> {});
  }

  <T> void follow(
      MeasuredOperation operation, CompletionStage<T> call, Consumer<T> next, Runnable failed) {
    long number = operations++;
    long began = clock.getAsLong();
    open.put(number, operation);
    var _ =
        call.handle(
                (value, thrown) -> {
                  open.remove(number);
                  if (thrown == null) {
                    next.accept(value);
                  } else {
                    failed(operation, began, ApiFailures.cause(thrown));
                    failed.run();
                  }
                  return true;
                })
            .exceptionally(thrown -> {
              unexplained(operation.name() + ": callback", thrown.toString());
              return false;
            });
  }

  /** Counts a failure of something that has needed its arcs since the given time. */
  void failed(MeasuredOperation operation, long beganNanos, Throwable cause) {
    if (operation.node().hasDeparted()) {
      return;
    }
    if (!(cause instanceof KringleException known)) {
      unexplained(operation.name() + ": exception", operation.node() + ": " + cause);
      return;
    }
    String kind = operation.name() + ": " + known.kind();
    if (departedSince(beganNanos)
        .anyMatch(arc -> operation.needs().stream().anyMatch(arc::contains))) {
      failures.merge(kind, 1L, Long::sum);
    } else {
      unexplained(kind, operation.node() + ": " + known.getMessage());
    }
  }

  /** Counts something that was acknowledged, and is missing or wrong. */
  void lost(String what, String details) {
    lost++;
    unexplained(what + ": lost", details);
  }

  private void unexplained(String kind, String details) {
    unexplained++;
    // One example of each kind, so that a frequent failure does not hide the others.
    if (failures.merge(kind + " (unexplained)", 1L, Long::sum) == 1
        && examples.size() < MAX_EXAMPLES) {
      examples.add(
          String.format(Locale.ROOT, "%.3f s, %s, %s", clock.getAsLong() / 1e9, kind, details));
    }
  }

  boolean hasOpenCalls() {
    return open.values().stream().anyMatch(operation -> !operation.node().hasDeparted());
  }

  /** Counts the calls that are still open as failures. */
  void close() {
    open.values().stream()
        .filter(operation -> !operation.node().hasDeparted())
        .forEach(operation ->
            unexplained(operation.name() + ": no outcome", operation.node().toString()));
    open.clear();
  }

  /** Describes the first unexplained failure of some kinds; empty if there was none. */
  List<String> examples() {
    return List.copyOf(examples);
  }

  void describe(Report report) {
    Report kinds = new Report();
    failures.forEach(kinds::add);
    report
        .add("operations", operations, "calls of the API")
        .add(
            "failed",
            failures.values().stream().mapToLong(Long::longValue).sum(),
            "failures of all kinds")
        .add("unexplained", unexplained, "failures for which no replica had just departed")
        .add("lost", lost, "of these, acknowledged data that is missing or wrong")
        .add("failures", kinds, "by operation and kind");
  }
}
