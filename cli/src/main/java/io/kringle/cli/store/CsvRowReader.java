package io.kringle.cli.store;

import io.kringle.cli.load.RowText;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.common.Bytes;
import java.io.IOException;
import java.io.Reader;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.MappingIterator;

/** Reads CSV (RFC 4180) with a {@link CsvHeader}. Each row becomes a JSON object of strings. */
final class CsvRowReader implements RowReader {
  private final MappingIterator<List<String>> rows;
  private final String field;
  private final List<String> header;
  private int rowsAboveHeader;
  private boolean isHeaderRead;

  /**
   * Creates a reader that is at the start of the input.
   *
   * @throws CommandFailure if the header cannot be used
   */
  CsvRowReader(Reader reader, String field, CsvHeader found) throws IOException {
    this.rows = CsvHeader.rows(reader, found.separator());
    this.field = field;
    this.header = found.names();
    this.rowsAboveHeader = found.row();
    Set<String> names = new HashSet<>();
    for (String name : header) {
      if (RowText.hasLoneSurrogate(name)) {
        throw CommandFailure.failed("the header is not UTF-8");
      }
      if (!name.isEmpty() && !names.add(name)) {
        throw CommandFailure.failed(
            "the CSV header has the column '%s' twice, so no row is stored"
                .formatted(TerminalEscapes.text(name)));
      }
    }
  }

  @Override
  public Optional<Row> next() throws IOException {
    if (!isHeaderRead && rowsAboveHeader == 0) {
      isHeaderRead = true;
      rows.nextValue();
    }
    long line = rows.currentLocation().getLineNr();
    try {
      if (!rows.hasNext()) {
        return Optional.empty();
      }
      List<String> values = rows.next();
      rowsAboveHeader -= isHeaderRead ? 0 : 1;
      return Optional.of(
          !isHeaderRead || CsvHeader.width(values) == 0 ? new Skipped(line) : row(line, values));
    } catch (JacksonIOException unreadable) {
      throw unreadable.getCause();
    } catch (JacksonException malformed) {
      return Optional.of(refusal(line, "not CSV: " + malformed.getOriginalMessage()));
    }
  }

  /** An unclosed quote takes the lines after it along, and each of them counts as a row. */
  private Row refusal(long line, String reason) throws IOException {
    boolean isAtNextRow;
    do {
      isAtNextRow = skipRestOfRow();
    } while (!isAtNextRow);
    TokenStreamLocation end = rows.currentLocation();
    long last = Math.max(line, end.getLineNr() - (end.getColumnNr() <= 1 ? 1 : 0));
    return last == line
        ? new Refused(line, reason)
        : new Refused(
            line,
            "%s; a quote that is not closed makes lines %d to %d one row"
                .formatted(reason, line, last),
            last - line + 1);
  }

  /** Returns false if the rest is malformed too. Each attempt consumes input. */
  private boolean skipRestOfRow() throws IOException {
    try {
      rows.hasNextValue();
      return true;
    } catch (JacksonIOException unreadable) {
      throw unreadable.getCause();
    } catch (JacksonException malformed) {
      return false;
    }
  }

  private Row row(long line, List<String> values) {
    if (values.size() < header.size()
        || CsvHeader.width(values.subList(header.size(), values.size())) > 0) {
      return new Refused(
          line,
          values.size()
              + " values are in this row, but the number of columns in the header is "
              + header.size());
    }
    Map<String, String> object = new LinkedHashMap<>();
    for (int i = 0; i < header.size(); i++) {
      if (RowText.hasLoneSurrogate(values.get(i))) {
        return new Refused(line, "not UTF-8");
      }
      boolean isEmptyColumn = header.get(i).isEmpty() && values.get(i).isEmpty();
      if (!isEmptyColumn && object.put(header.get(i), values.get(i)) != null) {
        return new Refused(line, "it has values in several columns without a name");
      }
    }
    String key = object.getOrDefault(field, "");
    return key.isEmpty()
        ? new Keyless(line, header)
        : new Valid(line, key, Bytes.utf8(CommandJson.MAPPER.valueToTree(object).toString()));
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
