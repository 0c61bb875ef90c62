package io.kringle.bench.report;

import static java.util.stream.Collectors.joining;

import io.kringle.bench.report.ComparisonResults.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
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
    files.put(readme, fill(Files.readString(readme), "summary", pages.summary(Criterion.SUMMARY)));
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
    StringBuilder table = new StringBuilder(trialWarning());
    table.append("| compared with | Kringle is better | level | Kringle is worse |\n");
    table.append("|---|---|---|---|\n");
    for (Setup setup : Setup.values()) {
      for (Contender other : setup.rivals()) {
        Stream<String> cells = Stream.of(Verdict.values()).map(is -> figures(other, criteria, is));
        table.append(row("**" + other.label + "**", cells));
      }
    }
    return table.toString();
  }

  /** Lists the medians of the default set-up, and whether Kringle is better than each rival. */
  String summary(List<Criterion> criteria) {
    return trialWarning()
        + table(
            Setup.DEFAULT,
            criteria,
            (criterion, figure) -> criterion.format(figure.median()),
            advantage -> Verdict.of(advantage).name().toLowerCase(Locale.ROOT));
  }

  private String trialWarning() {
    return distinct(Row::machine).contains(ComparisonResults.TRIAL)
        ? "**These figures come from a shortened trial run. Do not rely on them.**\n\n"
        : "";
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
    return ("**" + setup.description + "**\n\n")
        + table(setup, criteria, Criterion::format, Criterion::formatFactor);
  }

  /** Has a row for each measured criterion: each system's figure, then Kringle's advantages. */
  private String table(
      Setup setup,
      List<Criterion> criteria,
      BiFunction<Criterion, Figure, String> formatFigure,
      Function<Figure, String> formatAdvantage) {
    List<String> columns = new ArrayList<>();
    setup.contenders().forEach(system -> columns.add(system.label));
    setup.rivals().forEach(rival -> columns.add("against " + rival.label));
    StringBuilder table = new StringBuilder(row("", columns.stream()));
    table.append("|---".repeat(columns.size() + 1)).append("|\n");
    for (Criterion criterion : criteria) {
      List<Optional<String>> cells = new ArrayList<>();
      for (Contender system : setup.contenders()) {
        cells.add(
            criterion.of(results, system).map(figure -> formatFigure.apply(criterion, figure)));
      }
      for (Contender rival : setup.rivals()) {
        cells.add(criterion.advantage(results, rival).map(formatAdvantage));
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
            .map(row ->
                (long) row.figure().max() + " of " + row.system().id() + " in " + row.workload())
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
