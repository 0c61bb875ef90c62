package io.kringle.bench;

import io.kringle.bench.measure.ResultLine;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The figures of a phase of {@link ScaleBenchmark}, which each process reports as one line.
 * Thread-safe.
 */
final class ScaleFigures {
  private static final String MAX = "max-";
  private static final String SUM = "sum-";
  private static final String NODES = "nodes";

  private final Map<String, Long> figures = new TreeMap<>();

  /** Adds to a total of the whole ring. */
  synchronized void count(String name, long amount) {
    merge(name, amount, figures);
  }

  /** Notes a value of which only the maximum is reported. */
  void peak(String name, long value) {
    count(MAX + name, value);
  }

  /** Notes the costs of one node, of which the mean and the maximum are reported. */
  void node(Map<String, Long> costs) {
    count(NODES, 1);
    costs.forEach((name, cost) -> count(SUM + name, cost));
    costs.forEach(this::peak);
  }

  /** Returns the figures as a line, and starts the next phase. */
  synchronized String drain() {
    String line =
        figures.entrySet().stream()
            .map(figure -> figure.getKey() + "=" + figure.getValue())
            .collect(Collectors.joining(" "));
    figures.clear();
    return line;
  }

  /** Adds the line of one process to the figures of others. */
  static void merge(String line, Map<String, Long> into) {
    for (String figure : line.split(" ", -1)) {
      int end = figure.indexOf('=');
      if (end > 0) {
        merge(figure.substring(0, end), Long.parseLong(figure.substring(end + 1)), into);
      }
    }
  }

  private static void merge(String name, long value, Map<String, Long> into) {
    into.merge(name, value, name.startsWith(MAX) ? Math::max : Long::sum);
  }

  static void describe(Map<String, Long> figures, ResultLine line) {
    double nodes = figures.getOrDefault(NODES, 1L);
    figures.forEach((name, value) -> {
      if (name.startsWith(SUM)) {
        line.add("mean-%s=%.1f", name.substring(SUM.length()), value / nodes);
      } else {
        line.add("%s=%d", name, value);
      }
    });
  }
}
