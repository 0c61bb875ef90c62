package io.kringle.bench.report;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The results of the comparison with other systems: a CSV file with one figure in each row. */
public record ComparisonResults(List<Row> rows) {
  /** The committed results, relative to the root of the checkout. */
  public static final String COMMITTED = "docs/benchmarks/results.csv";

  /** Ends the description of the machine in the rows of a shortened run. */
  public static final String TRIAL = "(SHORTENED TRIAL RUN)";

  private static final String HEADER =
      "system,workload,metric,min,median,max,rounds,version,date,machine";

  /** One figure, and the conditions under which it was measured. */
  public record Row(
      Contender system,
      String workload,
      String metric,
      Figure figure,
      String version,
      String date,
      String machine) {
    private static Row parse(String line) {
      String[] cells = line.split(",", -1);
      if (cells.length != 10) {
        throw new IllegalArgumentException("expected the columns " + HEADER + ", but got " + line);
      }
      Figure figure = new Figure(Stream.of(cells[6].split(" ")).map(Double::valueOf).toList());
      return new Row(
          Contender.withId(cells[0]), cells[1], cells[2], figure, cells[7], cells[8], cells[9]);
    }

    private String line() {
      return Stream.of(
              system.id(),
              workload,
              metric,
              number(figure.min()),
              number(figure.median()),
              number(figure.max()),
              figure.rounds().stream().map(Row::number).collect(joining(" ")),
              version,
              date,
              machine)
          .map(cell -> cell.replace(',', ';'))
          .collect(joining(","));
    }

    private static String number(double value) {
      return Criterion.round(value, 4).toPlainString();
    }
  }

  /** Reads a file, which counts as empty if it does not exist. */
  public static ComparisonResults read(Path file) throws IOException {
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    return new ComparisonResults(lines.stream().skip(1).map(Row::parse).toList());
  }

  /** Replaces the contents of a file. */
  public void write(Path file) throws IOException {
    List<String> lines = new ArrayList<>(List.of(HEADER));
    rows.forEach(row -> lines.add(row.line()));
    Files.write(file, lines);
  }

  /**
   * Adds newer rows. They replace the earlier rows of their workload for the whole set-up, because
   * rounds of different runs did not take turns, and must not be paired.
   */
  public ComparisonResults with(List<Row> newer) {
    List<Row> merged = new ArrayList<>(rows);
    for (Row row : newer) {
      merged.removeIf(
          old -> old.system.setup == row.system.setup && old.workload.equals(row.workload));
    }
    merged.addAll(newer);
    return new ComparisonResults(merged);
  }

  Optional<Figure> figure(Contender system, String workload, String metric) {
    return rows.stream()
        .filter(row -> row.system == system)
        .filter(row -> row.workload.equals(workload) && row.metric.equals(metric))
        .map(Row::figure)
        .findFirst();
  }
}
