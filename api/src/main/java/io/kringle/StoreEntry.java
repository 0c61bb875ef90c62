package io.kringle;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A key with its value and version.
 *
 * @param key the key
 * @param version 1 after the first write, incremented by each later write or deletion; 0 if the key
 *     was never written
 * @param value the value; empty if the key was deleted or never written. The array must not be
 *     modified
 * @param contentType the content type that the writer specified, if any
 */
public record StoreEntry(
    String key, long version, Optional<byte[]> value, Optional<String> contentType) {

  /** Creates an entry without a content type. */
  public StoreEntry(String key, long version, Optional<byte[]> value) {
    this(key, version, value, Optional.empty());
  }

  /** Returns whether the key has a value. */
  public boolean isPresent() {
    return value.isPresent();
  }

  /** Returns the value decoded as UTF-8. Malformed input is replaced with U+FFFD. */
  public Optional<String> text() {
    return value.map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }
}
