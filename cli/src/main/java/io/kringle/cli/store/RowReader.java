package io.kringle.cli.store;

import io.kringle.cli.support.CommandFailure;
import io.kringle.ring.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Rows to be loaded, one after the other, each with the number of the line where it stands. */
interface RowReader extends AutoCloseable {

  /**
   * What bytes that are not UTF-8 are read as: a surrogate alone, which no UTF-8 can be, so that
   * the row where they stand can be refused, and no other.
   */
  String NOT_UTF8 = "\uDC80";

  /** The first byte of what gzip writes (RFC 1952), which no text begins with. */
  int GZIP = 0x1F;

  /** How many empty lines are passed over, at most, to find the first that is none. */
  int EMPTY_LINES = 1 << 10;

  /** The next row, good or refused; empty at the end. */
  Optional<Row> next() throws IOException;

  @Override
  void close() throws IOException;

  /** One row. */
  sealed interface Row {
    /** Where it stands: 1 for the first line of the file. */
    long line();
  }

  /** A row that can be stored. */
  record Good(long line, String key, Bytes value) implements Row {}

  /** A row that cannot be read. */
  record Refused(long line, String reason) implements Row {}

  /** A row without a key, with the names of the fields that it has. */
  record Keyless(long line, List<String> fields) implements Row {}

  /**
   * Chooses by the first character that is not blank: JSON Lines begin with a brace, anything else
   * is CSV.
   *
   * @param field the field that holds the key
   * @throws CommandFailure if it is CSV and its header does not name the field
   */
  static RowReader read(InputStream in, String field) throws IOException {
    BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(
                in,
                StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .replaceWith(NOT_UTF8)),
            1 << 16);
    int first = peek(reader);
    if (first == GZIP) {
      throw CommandFailure.usage(
          "the input is compressed by gzip: pass on what 'gunzip -c' makes of it, with - as FILE");
    }
    return first == '{' || first == '['
        ? new JsonRowReader(reader, field)
        : new CsvRowReader(reader, field);
  }

  /** Passes a byte order mark and blanks over, and looks behind the empty lines after them. */
  private static int peek(Reader reader) throws IOException {
    int first;
    do {
      reader.mark(1);
      first = reader.read();
    } while (first == ' ' || first == '\t' || first == '\uFEFF');
    if (first >= 0) {
      reader.reset();
    }
    reader.mark(EMPTY_LINES);
    for (int i = 0; i < EMPTY_LINES && (first == '\n' || first == '\r' || i == 0); i++) {
      first = reader.read();
    }
    reader.reset();
    return first;
  }

  /** Whether a text has half of a surrogate pair, and so cannot be written as UTF-8. */
  static boolean hasLoneSurrogate(String text) {
    return text.codePoints().anyMatch(point -> point >= 0xD800 && point <= 0xDFFF);
  }
}
