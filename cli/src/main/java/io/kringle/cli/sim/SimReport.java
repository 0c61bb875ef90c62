package io.kringle.cli.sim;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.support.CommandJson;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The measurements that a simulation prints, each added once and rendered as JSON or text. */
final class SimReport {
  private final List<Row> rows = new ArrayList<>();
  private final long startNanos = System.nanoTime();

  private record Row(String key, @Nullable Object value, String description) {}

  SimReport add(String key, @Nullable Object value, String description) {
    rows.add(new Row(key, value, description));
    return this;
  }

  SimReport traffic(long messages, double virtualSeconds) {
    return add("messages", messages, "messages sent between nodes")
        .add("virtual_s", virtualSeconds, "virtual time");
  }

  /** Adds the real time since this report was created. */
  SimReport wallTime() {
    return add("wall_s", (System.nanoTime() - startNanos) / 1e9, "real time");
  }

  SimReport peakHeap() {
    long bytes =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .mapToLong(pool -> pool.getPeakUsage().getUsed())
            .sum();
    return add("peak_heap_mb", bytes >> 20, "peak heap use, summed over the JVM's memory pools");
  }

  SimReport traceHash(long hash) {
    return add(
        "trace_hash",
        HexFormat.of().toHexDigits(hash),
        "hash of all delivered messages; identical runs have the same hash");
  }

  ObjectNode json() {
    ObjectNode json = CommandJson.MAPPER.createObjectNode();
    for (Row row : rows) {
      json.set(
          row.key(),
          row.value() instanceof SimReport nested
              ? nested.json()
              : CommandJson.MAPPER.valueToTree(row.value()));
    }
    return json;
  }

  /** Returns one line per figure, with its key, value and description. */
  List<String> lines() {
    int width = rows.stream().mapToInt(row -> row.key().length()).max().orElse(1);
    String format = "%-" + width + "s %16s  %s";
    List<String> lines = new ArrayList<>();
    for (Row row : rows) {
      if (row.value() instanceof SimReport nested) {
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
