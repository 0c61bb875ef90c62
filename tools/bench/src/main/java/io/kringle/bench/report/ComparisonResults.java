package io.kringle.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/** The results of the comparison with other systems: a CSV file with one figure in each row. */
public record ComparisonResults(List<Row> rows) {
  /** The committed results, relative to the root of the checkout. */
  public static final String COMMITTED = "docs/benchmarks/results.csv";

  /** Ends the description of the machine in the rows of a shortened run. */
  public static final String TRIAL = "(SHORTENED TRIAL RUN)";

  private static final String HEADER = "system,workload,metric,value,version,date,machine";

  /** One figure, and the conditions under which it was measured. */
  public record Row(
      String system,
      String workload,
      String metric,
      double value,
      String version,
      String date,
      String machine) {
    private static Row parse(String line) {
      String[] cells = line.split(",", -1);
      if (cells.length != 7) {
        throw new IllegalArgumentException("expected the columns " + HEADER + ", but got " + line);
      }
      return new Row(
          cells[0], cells[1], cells[2], Double.parseDouble(cells[3]), cells[4], cells[5], cells[6]);
    }

    private String line() {
      String number = Criterion.round(value, 4).toPlainString();
      List<String> cells = List.of(system, workload, metric, number, version, date, machine);
      return String.join(",", cells.stream().map(cell -> cell.replace(',', ';')).toList());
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

  /** Adds newer rows, which replace all earlier rows of the same system and workload. */
  public ComparisonResults with(List<Row> newer) {
    List<Row> merged = new ArrayList<>(rows);
    for (Row row : newer) {
      merged.removeIf(old -> old.system.equals(row.system) && old.workload.equals(row.workload));
    }
    merged.addAll(newer);
    return new ComparisonResults(merged);
  }

  OptionalDouble value(Contender system, String workload, String metric) {
    return rows.stream()
        .filter(row -> row.system.equals(system.id()))
        .filter(row -> row.workload.equals(workload) && row.metric.equals(metric))
        .mapToDouble(Row::value)
        .findFirst();
  }
}
