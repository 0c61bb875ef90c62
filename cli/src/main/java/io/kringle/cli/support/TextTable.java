package io.kringle.cli.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats rows in aligned columns, with control characters escaped. */
public final class TextTable {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private final List<List<String>> rows = new ArrayList<>();

  public TextTable(String... headings) {
    rows.add(List.of(headings));
  }

  /** Adds a row with one cell for each heading. */
  public void add(Object... cells) {
    rows.add(Stream.of(cells).map(cell -> TerminalEscapes.text(cell.toString())).toList());
  }

  /** Formats a size, such as {@code 1.5 GiB} or {@code 117 KiB}. */
  public static String size(long bytes) {
    int unit = bytes < 1_024 ? 0 : (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
    double amount = Math.scalb((double) bytes, -10 * unit);
    return String.format(
        Locale.ROOT, unit > 0 && amount < 10 ? "%.1f %s" : "%.0f %s", amount, UNITS.get(unit));
  }

  /** Returns the lines, without a final newline. */
  @Override
  public String toString() {
    String format =
        IntStream.range(0, rows.get(0).size())
            .map(column -> rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(1))
            .mapToObj(width -> "%-" + width + "s")
            .collect(Collectors.joining("  "));
    return rows.stream()
        .map(row -> format.formatted(row.toArray()).stripTrailing())
        .collect(Collectors.joining("\n"));
  }
}
