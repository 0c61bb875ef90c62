package io.kringle.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The fields of one part of a batch. Those that were not asked for are unknown. */
final class BatchFields {
  private final String part;
  private final JsonNode json;
  private final Set<String> known = new HashSet<>();

  /**
   * Of a part.
   *
   * @param kind how an error begins
   * @param number of the part in its batch
   */
  BatchFields(String kind, int number, JsonNode json) {
    this.part = kind + number;
    this.json = json;
    if (!json.isObject()) {
      throw refusal("not an object");
    }
  }

  private Optional<JsonNode> field(String name) {
    known.add(name);
    return Optional.ofNullable(json.get(name));
  }

  Optional<String> text(String name) {
    return field(name)
        .map(
            value -> {
              if (!value.isTextual()) {
                throw refusal("'" + name + "' is text");
              }
              return value.textValue();
            });
  }

  /** What the part is about: either {@code value} or {@code base64}. */
  byte[] value() {
    Optional<String> text = text("value");
    Optional<String> base64 = text("base64");
    if (text.isPresent() == base64.isPresent()) {
      throw refusal("there is either 'value' or 'base64'");
    }
    if (text.isPresent() && !StandardCharsets.UTF_8.newEncoder().canEncode(text.get())) {
      throw refusal("'value' has half a surrogate pair; bytes go by 'base64'");
    }
    try {
      return text.map(value -> value.getBytes(StandardCharsets.UTF_8))
          .orElseGet(() -> Base64.getDecoder().decode(base64.orElseThrow()));
    } catch (IllegalArgumentException malformed) {
      throw refusal("'base64' is not Base64");
    }
  }

  boolean flag(String name) {
    return field(name)
        .map(
            value -> {
              if (!value.isBoolean()) {
                throw refusal("'" + name + "' is true or false");
              }
              return value.booleanValue();
            })
        .orElse(false);
  }

  Optional<Long> version(String name) {
    return field(name)
        .map(
            value -> {
              if (!value.canConvertToLong() || !value.isIntegralNumber() || value.asLong() < 0) {
                throw refusal("'" + name + "' is a version");
              }
              return value.longValue();
            });
  }

  void refuseOthers() {
    json.fieldNames()
        .forEachRemaining(
            name -> {
              if (!known.contains(name)) {
                throw refusal("unknown field '" + name + "'; known: " + String.join(", ", known));
              }
            });
  }

  Problem.Refusal refusal(String reason) {
    return new Problem.Refusal(400, part + ": " + reason);
  }
}
