package io.kringle.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.Utf8;
import io.kringle.http.server.Response;
import java.io.IOException;
import java.util.Base64;

/** Reads and writes JSON. */
final class Json {
  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

  private Json() {}

  static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  static ArrayNode array() {
    return MAPPER.createArrayNode();
  }

  static byte[] bytes(JsonNode json) {
    try {
      return MAPPER.writeValueAsBytes(json);
    } catch (JsonProcessingException e) {
      throw new AssertionError("a tree can always be written", e);
    }
  }

  /**
   * A body as a JSON object; an empty body is an empty object. A refusal, 400, if it is neither.
   */
  static JsonNode parse(byte[] body) {
    if (body.length == 0) {
      return object();
    }
    try {
      if (MAPPER.readTree(body) instanceof ObjectNode object) {
        return object;
      }
    } catch (IOException notJson) {
      // Refused below, as a JSON value that is not an object is.
    }
    throw new Problem.Refusal(400, "the body is not a JSON object");
  }

  static Response response(int status, Object json) {
    return Response.of(status, ContentType.JSON, HttpJson.write(json));
  }

  /** Adds a value: as {@code value} if it is UTF-8, else in Base64 as {@code base64}. */
  static ObjectNode putValue(ObjectNode json, byte[] value) {
    return putText(json, "value", value);
  }

  /** The same under another name for text. */
  static ObjectNode putText(ObjectNode json, String name, byte[] value) {
    return Utf8.decode(value)
        .map(text -> json.put(name, text))
        .orElseGet(() -> json.put("base64", Base64.getEncoder().encodeToString(value)));
  }
}
