package io.kringle.http.model;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * The JSON form of a byte array, as text or as Base64. Valid UTF-8 is in the field {@code value},
 * and anything else in the field {@code base64}.
 */
public record JsonBytes(Optional<String> value, Optional<String> base64) {
  public static final JsonBytes NONE = new JsonBytes(Optional.empty(), Optional.empty());

  public static JsonBytes of(byte[] bytes) {
    Optional<String> text = Utf8.decode(bytes);
    return new JsonBytes(
        text,
        text.isPresent()
            ? Optional.empty()
            : Optional.of(Base64.getEncoder().encodeToString(bytes)));
  }

  public static JsonBytes of(Optional<byte[]> bytes) {
    return bytes.map(JsonBytes::of).orElse(NONE);
  }

  /** Decodes the byte array; empty if neither field is present. */
  public Optional<byte[]> bytes() {
    return value
        .map(text -> text.getBytes(StandardCharsets.UTF_8))
        .or(() -> base64.map(Base64.getDecoder()::decode));
  }
}
