package io.kringle.store.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Encodes the key at which a scan continues as URL-safe Base64 (RFC 4648, section 5). */
final class ScanCursor {
  /** Makes other text, such as a key, fail as a cursor, instead of skipping or repeating keys. */
  private static final String MARK = "k.";

  private ScanCursor() {}

  static String write(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    return MARK + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Decodes a cursor. Returns empty if {@link #write} cannot have produced it. */
  static Optional<String> parse(String text) {
    if (!text.startsWith(MARK)) {
      return Optional.empty();
    }
    try {
      ByteBuffer key =
          ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.substring(MARK.length())));
      return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(key).toString());
    } catch (IllegalArgumentException | CharacterCodingException notOurs) {
      return Optional.empty();
    }
  }
}
