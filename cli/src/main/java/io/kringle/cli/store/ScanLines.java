package io.kringle.cli.store;

import io.kringle.cli.load.RowText;
import io.kringle.common.Bytes;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses the output of {@code scan --json}, so that the {@code load} command can store the same
 * records again.
 */
final class ScanLines {
  /** A line is nested one level deeper than its value. The length of the line bounds the depth. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(Integer.MAX_VALUE).build())
          .build();

  private ScanLines() {}

  static RowReader.Row parse(long line, String text) {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text.toCharArray())) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return new RowReader.Refused(line, "not a JSON object; CSV needs --key FIELD");
      }
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        fields.put(parser.currentName(), nextValue(parser, text));
      }
      return parser.nextToken() == null
          ? record(line, fields)
          : new RowReader.Refused(line, "more than one object on the line");
    } catch (JacksonException malformed) {
      return new RowReader.Refused(line, "not JSON; CSV needs --key FIELD");
    }
  }

  /** Returns the content of a string, and any other value as it is written. */
  private static String nextValue(JsonParser parser, String text) {
    if (!parser.nextToken().isStructStart()) {
      return parser.getString();
    }
    int start = (int) parser.currentTokenLocation().getCharOffset();
    parser.skipChildren();
    return text.substring(start, (int) parser.currentLocation().getCharOffset());
  }

  private static RowReader.Row record(long line, Map<String, String> fields) {
    String key = fields.get("key");
    String value = fields.get("value");
    String base64 = fields.get("base64");
    if (key == null || (value == null) == (base64 == null)) {
      return new RowReader.Refused(
          line, "expected 'key' and either 'value' or 'base64'; other rows need --key FIELD");
    }
    if (fields.values().stream().anyMatch(RowText::hasLoneSurrogate)) {
      return new RowReader.Refused(line, "contains an unpaired surrogate");
    }
    try {
      return new RowReader.Valid(
          line,
          key,
          value != null ? Bytes.utf8(value) : Bytes.of(Base64.getDecoder().decode(base64)),
          Optional.ofNullable(fields.get("contentType")),
          Optional.ofNullable(fields.get("ttlMillis")).map(Long::valueOf));
    } catch (IllegalArgumentException malformed) {
      return new RowReader.Refused(line, "'base64' or 'ttlMillis' is malformed");
    }
  }
}
