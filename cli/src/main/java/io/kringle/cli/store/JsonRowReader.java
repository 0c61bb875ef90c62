package io.kringle.cli.store;

import io.kringle.cli.load.JsonElements;
import io.kringle.cli.load.RowText;
import io.kringle.common.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads JSON Lines, skipping blank lines, or a JSON array. Each line is stored verbatim, since
 * parsing and formatting could change a number.
 */
final class JsonRowReader implements RowReader {
  /** A longer line is refused without being buffered. */
  private static final int MAX_LINE_LENGTH = 2 << 20;

  /** Fits the largest value, even if every byte is printed as an escape of six characters. */
  private static final int MAX_SCAN_LINE_LENGTH = 6 << 20;

  private static final JsonFactory STRICT =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private final BufferedReader reader;
  private final String field;
  private final int maxLength;
  private Optional<JsonElements> array = Optional.empty();
  private long line;

  private JsonRowReader(BufferedReader reader, String field) {
    this.reader = reader;
    this.field = field;
    this.maxLength = field.isEmpty() ? MAX_SCAN_LINE_LENGTH : MAX_LINE_LENGTH;
  }

  static JsonRowReader ofLines(BufferedReader reader, String field) {
    return new JsonRowReader(reader, field);
  }

  static JsonRowReader ofArray(BufferedReader reader, String field) {
    JsonRowReader rows = new JsonRowReader(reader, field);
    rows.array = Optional.of(new JsonElements(reader, rows.maxLength));
    return rows;
  }

  @Override
  public Optional<Row> next() throws IOException {
    return array.isPresent() ? nextElement(array.get()) : nextLine();
  }

  private Optional<Row> nextElement(JsonElements elements) throws IOException {
    Optional<JsonElements.Element> next = elements.next();
    if (next.isEmpty()) {
      return Optional.empty();
    }
    line = next.get().line();
    Optional<String> problem = next.get().problem();
    return Optional.of(
        problem.isPresent() ? new Refused(line, problem.get()) : parse(next.get().text()));
  }

  private Optional<Row> nextLine() throws IOException {
    StringBuilder text = new StringBuilder();
    while (readLine(text)) {
      line++;
      if (text.length() > maxLength) {
        return Optional.of(
            new Refused(line, "the line is longer than " + maxLength + " characters"));
      }
      if (!text.toString().isBlank()) {
        return Optional.of(parse(text.toString().strip()));
      }
    }
    return Optional.empty();
  }

  private boolean readLine(StringBuilder text) throws IOException {
    text.setLength(0);
    int character = reader.read();
    if (character < 0) {
      return false;
    }
    while (character >= 0 && character != '\n') {
      if (text.length() <= maxLength) {
        text.append((char) character);
      }
      character = reader.read();
    }
    return true;
  }

  private Row parse(String text) {
    if (RowText.hasLoneSurrogate(text)) {
      return new Refused(line, "not UTF-8");
    }
    if (field.isEmpty()) {
      return ScanLines.parse(line, text);
    }
    try (JsonParser parser = STRICT.createParser(ObjectReadContext.empty(), text)) {
      return parser.nextToken() == JsonToken.START_OBJECT
          ? object(parser, text)
          : new Refused(line, "not a JSON object");
    } catch (JacksonException malformed) {
      return new Refused(line, "not JSON: " + malformed.getOriginalMessage());
    }
  }

  /** Validates the whole object and extracts its key. */
  private Row object(JsonParser parser, String text) {
    List<String> fields = new ArrayList<>();
    Optional<String> key = Optional.empty();
    int depth = 1;
    while (depth > 0) {
      JsonToken token = parser.nextToken();
      if (depth == 1 && token.isStructStart() && field.equals(parser.currentName())) {
        return new Refused(
            line,
            "the key field '" + field + "' must be text or a number, but is an object or array");
      }
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      boolean isText = token == JsonToken.PROPERTY_NAME || token == JsonToken.VALUE_STRING;
      if (isText && RowText.hasLoneSurrogate(parser.getString())) {
        return new Refused(line, "contains an unpaired surrogate");
      }
      if (depth == 1 && token == JsonToken.PROPERTY_NAME) {
        fields.add(parser.currentName());
      } else if (depth == 1 && token.isScalarValue() && field.equals(parser.currentName())) {
        key = Optional.of(token == JsonToken.VALUE_NULL ? "" : parser.getString());
      }
    }
    if (parser.nextToken() != null) {
      return new Refused(line, "more than one object on the line");
    }
    return key.filter(found -> !found.isEmpty())
        .<Row>map(found -> new Valid(line, found, Bytes.utf8(text)))
        .orElseGet(() -> new Keyless(line, fields));
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
