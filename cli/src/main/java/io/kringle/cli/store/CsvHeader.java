package io.kringle.cli.store;

import io.kringle.cli.support.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.MappingIterator;
import tools.jackson.dataformat.csv.CsvFactory;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvReadFeature;
import tools.jackson.dataformat.csv.CsvSchema;

/**
 * The header of a CSV file: the first row that, with some usual separator, names the key column.
 * The rows above it are a title, and must have fewer cells, or they may be the header themselves.
 *
 * @param row the number of rows above it
 * @param names without the empty cells at the end; the key column is spelt as the user asked for it
 */
record CsvHeader(char separator, int row, List<String> names) {
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
  private static final int MAX_LINES = 50;
  private static final int MAX_CHARACTERS = 1 << 20;
  private static final CsvMapper CSV =
      CsvMapper.builder(
              CsvFactory.builder().streamReadConstraints(StreamReadConstraints.defaults()).build())
          .enable(CsvReadFeature.WRAP_AS_ARRAY, CsvReadFeature.TRIM_SPACES)
          .build();

  static MappingIterator<List<String>> rows(Reader reader, char separator) {
    return CSV.readerForListOf(String.class)
        .with(CsvSchema.emptySchema().withColumnSeparator(separator))
        .readValues(reader);
  }

  /**
   * Finds the header without consuming input, or waiting for the lines below it. Returns empty if
   * the input is blank.
   *
   * @throws CommandFailure if no row names the key column, or if that is ambiguous
   */
  static Optional<CsvHeader> find(BufferedReader reader, String key) throws IOException {
    reader.mark(MAX_CHARACTERS + 1);
    StringBuilder start = new StringBuilder();
    List<CsvHeader> found = new ArrayList<>();
    for (int line = 0; line < MAX_LINES && found.isEmpty() && appendLine(reader, start); line++) {
      for (char separator : SEPARATORS) {
        in(parse(start, separator), separator, key)
            .filter(header -> found.stream().noneMatch(other -> other.names.equals(header.names)))
            .ifPresent(found::add);
      }
    }
    reader.reset();
    if (found.size() > 1) {
      throw CommandFailure.usage(
          "both '%s' and '%s' could be the separator of the header: quote its cells"
              .formatted(found.get(0).separator, found.get(1).separator));
    }
    if (found.isEmpty() && !start.toString().isBlank()) {
      throw RowReader.noField(key, widestRow(start));
    }
    return found.stream().findFirst();
  }

  private static boolean appendLine(Reader reader, StringBuilder text) throws IOException {
    int before = text.length();
    int next = 0;
    while (next != '\n' && text.length() < MAX_CHARACTERS && (next = reader.read()) >= 0) {
      text.append((char) next);
    }
    return text.length() > before;
  }

  /** Returns the rows before the first malformed one, whose end may not have been read yet. */
  private static List<List<String>> parse(CharSequence text, char separator) {
    List<List<String>> parsed = new ArrayList<>();
    try (MappingIterator<List<String>> rows = rows(new StringReader(text.toString()), separator)) {
      while (parsed.size() < MAX_LINES && rows.hasNext()) {
        parsed.add(rows.next());
      }
      return parsed;
    } catch (JacksonException malformed) {
      return parsed;
    }
  }

  private static Optional<CsvHeader> in(List<List<String>> rows, char separator, String key) {
    long widestAbove = 0;
    for (int row = 0; row < rows.size(); row++) {
      List<String> cells = rows.get(row);
      if (width(cells) > widestAbove && cells.stream().anyMatch(key::equalsIgnoreCase)) {
        return Optional.of(new CsvHeader(separator, row, names(cells, key)));
      }
      widestAbove = Math.max(widestAbove, width(cells));
    }
    return Optional.empty();
  }

  private static List<String> names(List<String> cells, String key) {
    List<String> names = new ArrayList<>(cells);
    while (names.getLast().isEmpty()) {
      names.removeLast();
    }
    if (!names.contains(key)) {
      names.replaceAll(name -> name.equalsIgnoreCase(key) ? key : name);
    }
    return List.copyOf(names);
  }

  /** Returns what is most likely the header, for a message. */
  private static List<String> widestRow(CharSequence text) {
    List<List<String>> candidates = new ArrayList<>();
    for (char separator : SEPARATORS) {
      candidates.addAll(parse(text, separator));
    }
    return candidates.stream()
        .max(Comparator.comparingLong(CsvHeader::width))
        .map(cells -> cells.stream().filter(cell -> !cell.isEmpty()))
        .orElseGet(Stream::empty)
        .toList();
  }

  static long width(List<String> cells) {
    return cells.stream().filter(cell -> !cell.isEmpty()).count();
  }
}
