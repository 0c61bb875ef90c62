package io.kringle.http.model;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * The JSON form of a byte array, as text or as Base64. Valid UTF-8 is in the field {@code value},
 * and anything else in the field {@code base64}. So is a long text that is full of control
 * characters.
 */
public record JsonBytes(Optional<String> value, Optional<String> base64) {
  public static final JsonBytes NONE = new JsonBytes(Optional.empty(), Optional.empty());

  private static final int ADDED_BY_ESCAPE = 5;
  private static final int HARMLESS_BYTES = 1_024;

  public static JsonBytes of(byte[] bytes) {
    Optional<String> text = isInflated(bytes) ? Optional.empty() : Utf8.decode(bytes);
    return new JsonBytes(
        text,
        text.isPresent()
            ? Optional.empty()
            : Optional.of(Base64.getEncoder().encodeToString(bytes)));
  }

  /** Returns whether the escapes of control characters would double a long text. */
  private static boolean isInflated(byte[] bytes) {
    long added = 0;
    for (byte each : bytes) {
      if (each >= 0 && each < ' ' && each != '\n' && each != '\r' && each != '\t') {
        added += ADDED_BY_ESCAPE;
      }
    }
    return added > Math.max(bytes.length, HARMLESS_BYTES);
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
