package io.kringle.cli.support;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.kringle.http.model.JsonBytes;

/** Embeds arbitrary bytes in the JSON that commands print. */
public final class JsonValues {
  private static final ObjectReader STRICT =
      CommandJson.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private JsonValues() {}

  /**
   * Adds a value to an object. A single-line JSON object, array, number or literal is embedded
   * verbatim. Other UTF-8 becomes a string, and binary data goes into the field {@code base64}.
   * Different values therefore never look the same.
   */
  public static ObjectNode put(ObjectNode object, byte[] value) {
    JsonBytes encoded = JsonBytes.of(value);
    if (encoded.base64().isPresent()) {
      return object.put("base64", encoded.base64().get());
    }
    String text = encoded.value().orElseThrow();
    return isJson(text)
        ? object.putRawValue("value", new RawValue(text))
        : object.put("value", text);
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
