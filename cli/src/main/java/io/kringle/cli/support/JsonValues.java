package io.kringle.cli.support;

import io.kringle.http.model.JsonBytes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Embeds arbitrary bytes in the JSON that commands print. */
public final class JsonValues {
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
      JsonNode parsed = CommandJson.MAPPER.readTree(text);
      return isOneLine
          && text.equals(text.strip())
          && !parsed.isMissingNode()
          && !parsed.isString();
    } catch (JacksonException notJson) {
      return false;
    }
  }
}
