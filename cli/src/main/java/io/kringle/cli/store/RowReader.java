package io.kringle.cli.store;

import io.kringle.cli.load.RowText;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.common.Bytes;
import io.kringle.common.io.TextInput;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.util.List;
import java.util.Optional;

/** Reads the rows of an input file, each with its line number. */
interface RowReader extends AutoCloseable {

  /** The first byte of gzip data (RFC 1952), with which no text starts. */
  int GZIP = 0x1F;

  int MAX_LEADING_SPACE = 1 << 12;

  int MAX_LISTED_FIELDS = 20;

  /** Returns the next row, or empty at the end of the input. */
  Optional<Row> next() throws IOException;

  @Override
  void close() throws IOException;

  /** A row of the input. */
  sealed interface Row {
    /** Returns the line number, starting at 1. */
    long line();
  }

  /** A row that can be stored. */
  record Valid(
      long line, String key, Bytes value, Optional<String> contentType, Optional<Long> ttlMillis)
      implements Row {
    Valid(long line, String key, Bytes value) {
      this(line, key, value, Optional.empty(), Optional.empty());
    }
  }

  /** A row that cannot be read, or several that cannot be told apart. */
  record Refused(long line, String reason, long rows) implements Row {
    Refused(long line, String reason) {
      this(line, reason, 1);
    }
  }

  /** An empty row, or a title. */
  record Skipped(long line) implements Row {}

  /** A row without a key, with the names of the fields that it has. */
  record Keyless(long line, List<String> fields) implements Row {}

  /**
   * Opens a reader for JSON Lines if the input starts with a brace, for a JSON array if it starts
   * with a bracket, and otherwise for CSV.
   *
   * @param field the field that holds the key; empty for the output of {@code scan --json}
   * @throws CommandFailure if the header of a CSV file lacks that field
   */
  static RowReader read(InputStream in, String field) throws IOException {
    BufferedReader reader = new BufferedReader(RowText.decode(TextInput.of(in)), 1 << 16);
    int first = peek(reader);
    if (first == GZIP) {
      throw CommandFailure.usage(
          "the input is compressed with gzip: pipe it through 'gunzip -c' and pass - as FILE");
    }
    if (first == '[') {
      return JsonRowReader.ofArray(reader, field);
    }
    Optional<CsvHeader> header =
        field.isEmpty() || first == '{' ? Optional.empty() : CsvHeader.find(reader, field);
    return header.isPresent()
        ? new CsvRowReader(reader, field, header.get())
        : JsonRowReader.ofLines(reader, field);
  }

  /** Returns the first character after any white space, and consumes nothing. */
  private static int peek(Reader reader) throws IOException {
    reader.mark(MAX_LEADING_SPACE);
    int first = ' ';
    for (int i = 0; i < MAX_LEADING_SPACE && " \t\r\n".indexOf(first) >= 0; i++) {
      first = reader.read();
    }
    reader.reset();
    return first;
  }

  /** Reports a key field that no row has, as one error rather than one per row. */
  static CommandFailure noField(String field, List<String> fields) {
    String listed = String.join(", ", fields.stream().limit(MAX_LISTED_FIELDS).toList());
    return CommandFailure.usage(
        TerminalEscapes.text("no row has the key field '" + field + "'; the fields are " + listed)
            + (fields.size() > MAX_LISTED_FIELDS ? ", …" : ""));
  }
}
