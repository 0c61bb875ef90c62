package io.kringle.sim;

import io.kringle.testkit.Simulation;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The figures that a simulation prints, each added once and rendered as JSON or text. */
public final class Report {
  private final List<Row> rows = new ArrayList<>();
  private final long startNanos = System.nanoTime();

  private record Row(String key, @Nullable Object value, String description) {}

  /** Adds a figure whose key explains it. */
  public Report add(String key, @Nullable Object value) {
    return add(key, value, "");
  }

  /** Adds a figure. The value may be a nested report, and is null if nothing was measured. */
  public Report add(String key, @Nullable Object value, String description) {
    rows.add(new Row(key, value, description));
    return this;
  }

  /** Adds the number of messages and the virtual time of a simulation. */
  public Report traffic(Simulation simulation) {
    return add("messages", simulation.messages(), "messages sent between nodes")
        .add("virtual_s", simulation.now() / 1e9, "virtual time");
  }

  /** Adds the real time since this report was created. */
  public Report wallTime() {
    return add("wall_s", (System.nanoTime() - startNanos) / 1e9, "real time");
  }

  public Report peakHeap() {
    long bytes =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .mapToLong(pool -> pool.getPeakUsage().getUsed())
            .sum();
    return add("peak_heap_mb", bytes >> 20, "peak heap use, summed over the JVM's memory pools");
  }

  public Report traceHash(long hash) {
    return add(
        "trace_hash",
        HexFormat.of().toHexDigits(hash),
        "hash of all delivered messages; identical runs have the same hash");
  }

  /** Returns the values by their keys, in order. A nested report is a map too. */
  public Map<String, @Nullable Object> values() {
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    for (Row row : rows) {
      values.put(row.key(), row.value() instanceof Report nested ? nested.values() : row.value());
    }
    return values;
  }

  /**
   * Returns a numeric figure.
   *
   * @throws IllegalArgumentException if the report has no number under this key
   */
  public double number(String key) {
    if (values().get(key) instanceof Number number) {
      return number.doubleValue();
    }
    throw new IllegalArgumentException("the report has no number '" + key + "': " + values());
  }

  /** Returns one line per figure, with its key, value and description. */
  public List<String> lines() {
    int width = rows.stream().mapToInt(row -> row.key().length()).max().orElse(1);
    String format = "%-" + width + "s %16s  %s";
    List<String> lines = new ArrayList<>();
    for (Row row : rows) {
      if (row.value() instanceof Report nested) {
        lines.add(row.key() + ": " + row.description());
        nested.lines().forEach(line -> lines.add("  " + line));
      } else {
        lines.add(format.formatted(row.key(), text(row), row.description()).stripTrailing());
      }
    }
    return lines;
  }

  private static String text(Row row) {
    Object value = row.value();
    if (value instanceof Double real) {
      return String.format(Locale.ROOT, "%,.3f", real);
    }
    // A seed has no separators, so that it can be copied into a command line.
    return value instanceof Number count && !row.key().endsWith("seed")
        ? String.format(Locale.ROOT, "%,d", count.longValue())
        : Objects.toString(value, "-");
  }
}
