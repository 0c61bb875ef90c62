package io.kringle.testkit.history;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads files of recorded client operations, which are JSON Lines in UTF-8; see {@code
 * docs/internals/history-format.md}. Ignores empty lines.
 */
public final class HistoryReader {
  /** The maximum number of operations in a file. More would not fit in memory. */
  public static final int MAX_OPERATIONS = 2_000_000;

  /** The maximum line length: the largest value of a store, with every byte escaped. */
  static final int MAX_LINE = 8 << 20;

  private static final Pattern UNPRINTABLE = Pattern.compile("[\\v\\p{Cntrl}]");

  private final BufferedReader in;
  private final Map<Optional<Long>, List<Operation>> runs = new LinkedHashMap<>();
  private long line;
  private int operations;

  private HistoryReader(InputStream in) {
    // Unlike a charset, a decoder reports malformed input.
    this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder()));
  }

  /**
   * Reads a whole file, and returns the operations of each seed in file order.
   *
   * @throws MalformedHistoryException if the file is invalid, or exceeds {@link #MAX_OPERATIONS}
   */
  public static Map<Optional<Long>, List<Operation>> read(InputStream in) throws IOException {
    HistoryReader reader = new HistoryReader(in);
    for (Optional<String> text = reader.next(); text.isPresent(); text = reader.next()) {
      if (!text.get().isBlank()) {
        reader.add(text.get());
      }
    }
    return Collections.unmodifiableMap(reader.runs);
  }

  private void add(String text) throws MalformedHistoryException {
    if (operations++ == MAX_OPERATIONS) {
      throw malformed("a history file may have at most " + MAX_OPERATIONS + " operations");
    }
    try {
      HistoryLine read = HistoryJson.read(text);
      runs.computeIfAbsent(read.seed(), seed -> new ArrayList<>()).add(read.operation());
    } catch (IllegalArgumentException malformed) {
      throw malformed(String.valueOf(malformed.getMessage()));
    }
  }

  /** Returns the next line, or empty at the end. Reads at most {@link #MAX_LINE} characters. */
  private Optional<String> next() throws IOException {
    line++;
    StringBuilder text = new StringBuilder();
    int one = character();
    if (one < 0) {
      return Optional.empty();
    }
    for (; one >= 0 && one != '\n'; one = character()) {
      if (text.length() == MAX_LINE) {
        throw malformed("the line has more than " + MAX_LINE + " characters");
      }
      text.append((char) one);
    }
    return Optional.of(text.toString());
  }

  private int character() throws IOException {
    try {
      return in.read();
    } catch (CharacterCodingException notText) {
      throw malformed("invalid UTF-8 in or shortly after this line");
    }
  }

  /** Creates an exception with a one-line message, whatever the file contained. */
  private MalformedHistoryException malformed(String reason) {
    return new MalformedHistoryException(line, UNPRINTABLE.matcher(reason).replaceAll("?"));
  }
}
