package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A key with its value, version and expiry.
 *
 * @param key the key
 * @param version 1 after the first write, incremented by each later write or deletion; 0 if the key
 *     was never written
 * @param value the value; empty if the key was deleted or never written. The array must not be
 *     modified
 * @param contentType the content type that the writer specified, if any
 * @param timeToLive the time that the value had left when it was read, at least 1 ms; empty if it
 *     does not expire
 * @param fence the newest {@linkplain KringleStore#guardedBy(long) fencing token} that the key has
 *     seen, even if it has no value. A near cache does not track fences, so its entries may have an
 *     outdated one or none
 */
public record StoreEntry(
    String key,
    long version,
    Optional<byte[]> value,
    Optional<String> contentType,
    Optional<Duration> timeToLive,
    OptionalLong fence) {

  /** Creates an entry without a content type, expiry or fence. */
  public StoreEntry(String key, long version, Optional<byte[]> value) {
    this(key, version, value, Optional.empty(), Optional.empty(), OptionalLong.empty());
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
