package io.kringle.cli.support;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** The JSON that commands print with {@code --json}: one object to a line. */
public final class JsonValues {
  private static final ObjectReader STRICT =
      CommandJson.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private JsonValues() {}

  /** A record; see {@link #putValue}. */
  public static ObjectNode entry(String key, long version, byte[] value) {
    ObjectNode entry =
        CommandJson.MAPPER.createObjectNode().put("key", key).put("version", version);
    putValue(entry, value);
    return entry;
  }

  /**
   * A value that is a JSON object, array, number or literal, on one line, stands as it is, digit
   * for digit. Any other is a string if it is UTF-8, and else Base64 under a name that says so. So
   * no two values look alike.
   */
  public static void putValue(ObjectNode object, byte[] value) {
    Optional<String> json = text(value).filter(JsonValues::isJson);
    if (json.isPresent()) {
      object.putRawValue("value", new RawValue(json.get()));
    } else {
      putBytes(object, value);
    }
  }

  /** A value as nodes take it: a string if it is UTF-8, and else Base64. */
  public static void putBytes(ObjectNode object, byte[] value) {
    text(value)
        .ifPresentOrElse(
            text -> object.put("value", text),
            () -> object.put("base64", Base64.getEncoder().encodeToString(value)));
  }

  /** The value in what a node has sent; see {@link #putBytes}. */
  public static byte[] value(JsonNode sent) {
    return sent.has("base64")
        ? Base64.getDecoder().decode(sent.path("base64").asText())
        : sent.path("value").asText().getBytes(StandardCharsets.UTF_8);
  }

  private static Optional<String> text(byte[] value) {
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString());
    } catch (CharacterCodingException binary) {
      return Optional.empty();
    }
  }

  private static boolean isJson(String text) {
    boolean isOneLine = text.indexOf('\n') < 0 && text.indexOf('\r') < 0;
    try {
      JsonNode parsed = STRICT.readTree(text);
      return isOneLine
          && text.equals(text.strip())
          && !parsed.isMissingNode()
          && !parsed.isTextual();
    } catch (JsonProcessingException notJson) {
      return false;
    }
  }
}
