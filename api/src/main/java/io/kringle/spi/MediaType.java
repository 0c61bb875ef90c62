package io.kringle.spi;

import java.util.Optional;

/**
 * Validates the content type of a value, as in the HTTP header {@code Content-Type} (RFC 9110,
 * section 8.3). The store saves the content type with the value and does not interpret it.
 */
public final class MediaType {
  /** The maximum length, in characters. */
  public static final int MAX_LENGTH = 255;

  private MediaType() {}

  /**
   * Returns whether the text is a valid content type: not blank, not too long, and free of control
   * characters.
   */
  public static boolean isValid(String text) {
    return !text.isBlank()
        && text.length() <= MAX_LENGTH
        && text.chars().noneMatch(Character::isISOControl);
  }

  /**
   * Returns the content type unchanged if it is valid.
   *
   * @throws IllegalArgumentException if the content type is malformed
   */
  public static Optional<String> check(Optional<String> contentType) {
    if (!contentType.map(MediaType::isValid).orElse(true)) {
      throw new IllegalArgumentException(
          "the content type must have 1 to "
              + MAX_LENGTH
              + " characters and no control characters");
    }
    return contentType;
  }
}
