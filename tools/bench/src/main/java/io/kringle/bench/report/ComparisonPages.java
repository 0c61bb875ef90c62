package io.kringle.bench.report;

import static java.util.stream.Collectors.joining;

import io.kringle.bench.report.ComparisonResults.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Generates the charts and tables of the documents from the committed benchmark results. A table
 * replaces the text between the comments {@code generated: NAME} and {@code end}.
 */
public final class ComparisonPages {
  /** Two systems count as level within this factor, because runs differ by about as much. */
  private static final double LEVEL = 1.2;

  /** The result of comparing Kringle with another system in one figure. */
  private enum Outcome {
    BETTER,
    LEVEL,
    WORSE
  }

  private final ComparisonResults results;

  ComparisonPages(ComparisonResults results) {
    this.results = results;
  }

  /** Rewrites the charts and tables in the checkout at {@code root}. */
  public static void write(Path root) throws IOException {
    for (Map.Entry<Path, String> file : generate(root).entrySet()) {
      Files.writeString(file.getKey(), file.getValue());
    }
  }

  static Map<Path, String> generate(Path root) throws IOException {
    ComparisonResults results = ComparisonResults.read(root.resolve(ComparisonResults.COMMITTED));
    Map<Path, String> files = new LinkedHashMap<>();
    Path charts = root.resolve("docs/benchmarks");
    files.put(
        charts.resolve("overview.svg"),
        new SvgChart(results, "Operations per second (longer is better)")
            .bars(Criterion.OVERVIEW, 3));
    files.put(
        charts.resolve("throughput.svg"),
        new SvgChart(results, "Throughput when warm (longer is better)").bars(Criterion.RATES, 4));
    files.put(
        charts.resolve("latency.svg"),
        new SvgChart(results, "Median latency at low load (shorter is better)")
            .bars(Criterion.LATENCIES, 2));
    files.put(
        charts.resolve("cold-start.svg"),
        new SvgChart(results, "Writes after a cold start (higher is better)").coldStart());
    files.put(
        charts.resolve("ycsb.svg"),
        new SvgChart(results, "YCSB throughput (longer is better)").bars(Criterion.YCSB, 3));

    ComparisonPages pages = new ComparisonPages(results);
    Path readme = root.resolve("README.md");
    files.put(readme, fill(Files.readString(readme), "summary", pages.summary(Criterion.ALL)));
    Path page = root.resolve("docs/benchmarks.md");
    String text = fill(Files.readString(page), "verdict", pages.verdict(Criterion.ALL));
    text = fill(text, "costs", pages.table(Criterion.COSTS));
    files.put(page, fill(text, "conditions", pages.conditions()));
    return files;
  }

  private static String fill(String document, String name, String content) {
    String marker = "<!-- generated: " + name + " -->\n";
    int start = document.indexOf(marker);
    int end = document.indexOf("<!-- end -->", start);
    if (start < 0 || end < 0) {
      throw new IllegalArgumentException("a document lacks " + marker.strip() + " or its end");
    }
    return document.substring(0, start) + marker + content + "\n" + document.substring(end);
  }

  /** Lists, for each other system, the figures in which Kringle is better, level and worse. */
  String verdict(List<Criterion> criteria) {
    return rivals(
        "| compared with | Kringle is better | level | Kringle is worse |\n|---|---|---|---|\n",
        other -> Stream.of(Outcome.values()).map(outcome -> figures(other, criteria, outcome)));
  }

  /** Lists each system's promise, and every figure in which Kringle is better or worse. */
  String summary(List<Criterion> criteria) {
    return rivals(
        "| system | its promise | Kringle is better | Kringle is worse |\n|---|---|---|---|\n",
        other ->
            Stream.of(
                promise(other),
                figures(other, criteria, Outcome.BETTER),
                figures(other, criteria, Outcome.WORSE)));
  }

  private static String promise(Contender system) {
    return switch (system) {
      case KRINGLE, KRINGLE_FSYNC, KRINGLE_EMBEDDED -> "A failover loses no acknowledged write.";
      case REDIS -> "A failover may lose acknowledged writes, and messages are not stored.";
      case NATS -> "A failover loses no acknowledged write, but a read may be stale.";
      case ETCD -> "A failover loses no acknowledged write, and all keys share one order.";
      case HAZELCAST -> "Both sides of a partition accept writes, and messages are not stored.";
    };
  }

  private String rivals(String header, Function<Contender, Stream<String>> cells) {
    StringBuilder table = new StringBuilder();
    if (distinct(Row::machine).contains(ComparisonResults.TRIAL)) {
      table.append("**These figures come from a shortened trial run. Do not rely on them.**\n\n");
    }
    table.append(header);
    for (Contender other : Contender.values()) {
      if (other.counterpart() != other) {
        table.append(row("**" + other.label + "**", cells.apply(other)));
      }
    }
    return table.toString();
  }

  private String figures(Contender other, List<Criterion> criteria, Outcome wanted) {
    List<String> figures = new ArrayList<>();
    for (Criterion criterion : criteria) {
      OptionalDouble ours = criterion.of(results, other.counterpart());
      OptionalDouble theirs = criterion.of(results, other);
      if (ours.isEmpty() || theirs.isEmpty()) {
        continue;
      }
      double ratio = ours.getAsDouble() / theirs.getAsDouble();
      double factor = Math.max(ratio, 1 / ratio);
      Outcome unlessLevel = (ratio > 1) == criterion.isRate() ? Outcome.BETTER : Outcome.WORSE;
      if ((factor < LEVEL ? Outcome.LEVEL : unlessLevel) == wanted) {
        String suffix = wanted == Outcome.LEVEL ? "" : " " + Criterion.digits(factor) + "×";
        figures.add(criterion.shortLabel() + suffix);
      }
    }
    return list(figures);
  }

  private String table(List<Criterion> criteria) {
    StringBuilder table = new StringBuilder(row("", criteria.stream().map(Criterion::label)));
    table.append("|---".repeat(criteria.size() + 1)).append("|\n");
    for (Contender system : Contender.values()) {
      table.append(row(system.label, criteria.stream().map(criterion -> cell(criterion, system))));
    }
    return table.toString();
  }

  private String cell(Criterion criterion, Contender system) {
    OptionalDouble value = criterion.of(results, system);
    return value.isPresent() ? criterion.format(value.getAsDouble()) : "–";
  }

  private String conditions() {
    List<String> failures =
        results.rows().stream()
            .filter(row -> row.metric().equals("failures"))
            .map(row -> (long) row.value() + " of " + row.system() + " in " + row.workload())
            .toList();
    return ("- Date: " + distinct(Row::date) + ". Machine: " + distinct(Row::machine) + ".\n")
        + ("- Versions: " + distinct(Row::version) + ".\n")
        + ("- Failed operations: " + (failures.isEmpty() ? "none" : list(failures)) + ".\n");
  }

  private String distinct(Function<Row, String> column) {
    return list(results.rows().stream().map(column).distinct().toList());
  }

  private String list(List<String> items) {
    return items.isEmpty() ? "–" : String.join(", ", items);
  }

  private static String row(String name, Stream<String> cells) {
    return cells.collect(joining(" | ", "| " + name + " | ", " |\n"));
  }
}
