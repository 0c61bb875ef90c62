package io.kringle.spi;

import java.util.Optional;

/**
 * The content type of a value, as in the field {@code Content-Type} of HTTP (RFC 9110, section
 * 8.3). The store keeps it with the value, and does not interpret it.
 */
public final class MediaType {
  /** The largest number of characters. */
  public static final int MAX_LENGTH = 255;

  private MediaType() {}

  /**
   * Returns whether a text can be a content type: neither blank nor too long, without control
   * characters.
   */
  public static boolean isValid(String text) {
    return !text.isBlank()
        && text.length() <= MAX_LENGTH
        && text.chars().noneMatch(Character::isISOControl);
  }

  /**
   * Returns a content type unchanged if it is well-formed.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static Optional<String> check(Optional<String> contentType) {
    if (!contentType.map(MediaType::isValid).orElse(true)) {
      throw new IllegalArgumentException(
          "a content type has 1 to " + MAX_LENGTH + " characters, and no control characters");
    }
    return contentType;
  }
}
