package io.kringle.cli.store;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.common.Bytes;
import io.kringle.common.io.TextInput;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Reads the rows of an input file, each with its line number. */
interface RowReader extends AutoCloseable {

  /**
   * Replaces malformed UTF-8. Valid input never decodes to a lone surrogate, so exactly the
   * affected row can be refused.
   */
  String NOT_UTF8 = "\uDC80";

  /** The first byte of gzip data (RFC 1952), with which no text starts. */
  int GZIP = 0x1F;

  int MAX_EMPTY_LINES = 1 << 10;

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

  /** A row that cannot be read. */
  record Refused(long line, String reason) implements Row {}

  /** A row without a key, with the names of the fields that it has. */
  record Keyless(long line, List<String> fields) implements Row {}

  /**
   * Opens a reader for JSON Lines if the input starts with a brace or bracket, and otherwise for
   * CSV.
   *
   * @param field the field that holds the key; empty for the output of {@code scan --json}
   * @throws CommandFailure if the header of a CSV file lacks that field
   */
  static RowReader read(InputStream in, String field) throws IOException {
    BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(
                TextInput.of(in),
                StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .replaceWith(NOT_UTF8)),
            1 << 16);
    int first = peek(reader);
    if (first == GZIP) {
      throw CommandFailure.usage(
          "the input is compressed with gzip: pipe it through 'gunzip -c' and pass - as FILE");
    }
    return field.isEmpty() || first == '{' || first == '['
        ? new JsonRowReader(reader, field)
        : new CsvRowReader(reader, field);
  }

  /** Skips spaces, and returns the first character after any empty lines. */
  private static int peek(Reader reader) throws IOException {
    int first;
    do {
      reader.mark(1);
      first = reader.read();
    } while (first == ' ' || first == '\t');
    if (first >= 0) {
      reader.reset();
    }
    reader.mark(MAX_EMPTY_LINES);
    for (int i = 0; i < MAX_EMPTY_LINES && (first == '\n' || first == '\r' || i == 0); i++) {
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

  /** Returns whether a text has an unpaired surrogate, which UTF-8 cannot encode. */
  static boolean hasLoneSurrogate(String text) {
    return text.codePoints().anyMatch(point -> point >= 0xD800 && point <= 0xDFFF);
  }
}
