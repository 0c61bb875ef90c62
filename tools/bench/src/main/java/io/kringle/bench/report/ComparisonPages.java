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
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Generates the charts and tables of the documents from the committed benchmark results. A table
 * replaces the text between the comments {@code generated: NAME} and {@code end}.
 */
public final class ComparisonPages {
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
    files.put(
        charts.resolve("million.svg"),
        new SvgChart(results, "A million records of 1 kB (longer is better, except for memory)")
            .bars(Criterion.MILLION, 3));

    ComparisonPages pages = new ComparisonPages(results);
    Path readme = root.resolve("README.md");
    files.put(readme, fill(Files.readString(readme), "summary", pages.summary(Criterion.ALL)));
    Path page = root.resolve("docs/reference/benchmarks.md");
    String text = fill(Files.readString(page), "verdict", pages.verdict(Criterion.ALL));
    text = fill(text, "spread", pages.spread(Criterion.ALL));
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
        Stream.of(Setup.values()).flatMap(setup -> setup.rivals().stream()).toList(),
        "| compared with | Kringle is better | level | Kringle is worse |\n|---|---|---|---|\n",
        other -> Stream.of(Verdict.values()).map(verdict -> figures(other, criteria, verdict)));
  }

  /** Lists the promise of each rival of the default, and every figure that is not level. */
  String summary(List<Criterion> criteria) {
    return rivals(
        Setup.DEFAULT.rivals(),
        "| system | its promise | Kringle is better | Kringle is worse |\n|---|---|---|---|\n",
        other ->
            Stream.of(
                promise(other),
                figures(other, criteria, Verdict.BETTER),
                figures(other, criteria, Verdict.WORSE)));
  }

  private static String promise(Contender system) {
    return switch (system) {
      case ETCD -> "A failover loses no acknowledged write, and all keys share one order.";
      case REDIS_ALWAYS -> "A failover may lose acknowledged writes.";
      default -> throw new IllegalArgumentException(system + " is not a rival of the default");
    };
  }

  private String rivals(
      List<Contender> rivals, String header, Function<Contender, Stream<String>> cells) {
    StringBuilder table = new StringBuilder();
    if (distinct(Row::machine).contains(ComparisonResults.TRIAL)) {
      table.append("**These figures come from a shortened trial run. Do not rely on them.**\n\n");
    }
    table.append(header);
    for (Contender other : rivals) {
      table.append(row("**" + other.label + "**", cells.apply(other)));
    }
    return table.toString();
  }

  private String figures(Contender other, List<Criterion> criteria, Verdict wanted) {
    List<String> figures = new ArrayList<>();
    for (Criterion criterion : criteria) {
      Optional<Figure> advantage = criterion.advantage(results, other);
      if (advantage.isPresent() && Verdict.of(advantage.orElseThrow()) == wanted) {
        double median = advantage.orElseThrow().median();
        String factor = " " + Criterion.digits(Math.max(median, 1 / median)) + "×";
        figures.add(criterion.shortLabel() + (wanted == Verdict.LEVEL ? "" : factor));
      }
    }
    return list(figures);
  }

  /** Lists, in a table for each set-up, every figure and every factor with its range. */
  String spread(List<Criterion> criteria) {
    return Stream.of(Setup.values()).map(setup -> spread(setup, criteria)).collect(joining("\n"));
  }

  private String spread(Setup setup, List<Criterion> criteria) {
    List<String> columns = new ArrayList<>();
    setup.contenders().forEach(system -> columns.add(system.label));
    setup.rivals().forEach(rival -> columns.add("against " + rival.label));
    StringBuilder table = new StringBuilder("**" + setup.description + "**\n\n");
    table.append(row("", columns.stream()));
    table.append("|---".repeat(columns.size() + 1)).append("|\n");
    for (Criterion criterion : criteria) {
      List<Optional<String>> cells = new ArrayList<>();
      for (Contender system : setup.contenders()) {
        cells.add(criterion.of(results, system).map(criterion::format));
      }
      for (Contender rival : setup.rivals()) {
        cells.add(criterion.advantage(results, rival).map(Criterion::formatFactor));
      }
      if (cells.stream().anyMatch(Optional::isPresent)) {
        table.append(row(criterion.shortLabel(), cells.stream().map(cell -> cell.orElse("–"))));
      }
    }
    return table.toString();
  }

  private String conditions() {
    List<String> failures =
        results.rows().stream()
            .filter(row -> row.metric().equals(Turns.FAILURES))
            .map(
                row ->
                    (long) row.figure().max()
                        + " of "
                        + row.system().id()
                        + " in "
                        + row.workload())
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
