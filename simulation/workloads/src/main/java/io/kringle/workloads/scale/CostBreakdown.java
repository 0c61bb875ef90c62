package io.kringle.workloads.scale;

import io.kringle.ring.Id;
import io.kringle.sim.Report;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Sums up a simulated cost, such as messages, by node and cause, to show which cause grows. */
final class CostBreakdown {
  /** The number of causes in a report. */
  private static final int MAX_CAUSES = 25;

  private static final int MAX_CAUSES_OF_BUSIEST = 8;

  private final Map<Id, Map<String, Long>> nodes = new LinkedHashMap<>();

  void add(Id node, String cause, long amount) {
    nodes.computeIfAbsent(node, first -> new HashMap<>()).merge(cause, amount, Long::sum);
  }

  private static long total(Map<String, Long> causes) {
    return causes.values().stream().mapToLong(Long::longValue).sum();
  }

  private Map<String, Long> busiest() {
    return nodes.values().stream()
        .max(Comparator.comparingLong(CostBreakdown::total))
        .orElseGet(HashMap::new);
  }

  /** Returns the cost of the mean node of a ring of this size. */
  double mean(int size) {
    return (double) nodes.values().stream().mapToLong(CostBreakdown::total).sum() / size;
  }

  /** Returns the cost of the node with the highest cost. */
  double max() {
    return (double) total(busiest());
  }

  /** Returns the largest causes on the mean node, each divided by {@code divisor}. */
  Report causesOfMean(int size, double divisor) {
    Map<String, Long> sums = new HashMap<>();
    for (Map<String, Long> causes : nodes.values()) {
      causes.forEach((cause, amount) -> sums.merge(cause, amount, Long::sum));
    }
    return largest(sums, MAX_CAUSES, size * divisor);
  }

  /** Returns the largest causes on the busiest node, each divided by {@code divisor}. */
  Report causesOfBusiest(double divisor) {
    return largest(busiest(), MAX_CAUSES_OF_BUSIEST, divisor);
  }

  private static Report largest(Map<String, Long> causes, int count, double divisor) {
    Report report = new Report();
    causes.entrySet().stream()
        .sorted(
            Comparator.<Map.Entry<String, Long>>comparingLong(cause -> -cause.getValue())
                .thenComparing(Map.Entry::getKey))
        .limit(count)
        .forEach(cause -> report.add(cause.getKey(), cause.getValue() / divisor));
    return report;
  }
}
