package io.kringle;

import java.util.Optional;

/**
 * Validates store keys and the names of topics, groups and durable subscriptions, which must be 1
 * to 1 024 bytes of UTF-8. Unpaired surrogates are rejected: UTF-8 would encode them as a question
 * mark, so that different names would collide.
 */
public final class Names {
  /** The maximum length of a name, in bytes of UTF-8. */
  public static final int MAX_BYTES = 1_024;

  /**
   * The prefix reserved for Kringle's internal entries: the noncharacter U+10FFFF. No name may
   * start with it.
   */
  public static final String RESERVED = "\uDBFF\uDFFF";

  /** The prefix of the keys in which Kringle keeps its own records, such as access tokens. */
  public static final String INTERNAL = ".kringle/";

  /** The prefix of the keys of access tokens. Their changes are synced at every durability. */
  public static final String TOKENS = INTERNAL + "tokens/";

  /** The prefix of the records that hold users' sessions. A restore omits them unless asked. */
  public static final String SESSIONS = ".session/";

  private static final int ABBREVIATED_LENGTH = 40;

  private Names() {}

  /** Returns whether the text is a valid name. */
  public static boolean isName(String text) {
    return validate(text).isEmpty();
  }

  /**
   * Returns the reason why the text is not a valid name, or empty if it is valid. The reason
   * completes a sentence whose subject is the name, such as "is empty".
   */
  public static Optional<String> validate(String text) {
    if (text.isEmpty()) {
      return Optional.of("is empty");
    }
    return text.startsWith(RESERVED)
        ? Optional.of("starts with the reserved character U+10FFFF")
        : validatePrefix(text);
  }

  /** Like {@link #validate}, but for the prefix of a name. The empty prefix is valid. */
  public static Optional<String> validatePrefix(String text) {
    int bytes = text.length() > MAX_BYTES ? MAX_BYTES + 1 : 0;
    for (int i = 0; i < text.length() && bytes <= MAX_BYTES; i++) {
      char next = text.charAt(i);
      if (!Character.isSurrogate(next)) {
        bytes += next < 0x80 ? 1 : next < 0x800 ? 2 : 3;
      } else if (isPair(text, i)) {
        bytes += 4;
        i++;
      } else {
        return Optional.of(unpaired(text, i));
      }
    }
    return bytes > MAX_BYTES
        ? Optional.of("has more than " + MAX_BYTES + " bytes of UTF-8")
        : Optional.empty();
  }

  /**
   * Validates an identifier that has its own limit of length, such as an idempotency key.
   *
   * @param subject what the error message calls the text
   * @throws IllegalArgumentException if the text has an unpaired surrogate
   */
  public static void checkEncodable(String subject, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isPair(text, i)) {
        i++;
      } else if (Character.isSurrogate(text.charAt(i))) {
        throw new IllegalArgumentException(subject + " " + unpaired(text, i));
      }
    }
  }

  private static String unpaired(String text, int at) {
    return "has an unpaired surrogate, U+%04X, at index %d".formatted((int) text.charAt(at), at);
  }

  private static boolean isPair(String text, int at) {
    return Character.isHighSurrogate(text.charAt(at))
        && at + 1 < text.length()
        && Character.isLowSurrogate(text.charAt(at + 1));
  }

  /**
   * Validates a name received from another node.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public static void check(String name) {
    Optional<String> violation = validate(name);
    if (violation.isPresent()) {
      throw new IllegalArgumentException("the name " + abbreviate(name) + " " + violation.get());
    }
  }

  /** Quotes a name for use in a message, and truncates it if it is long. */
  public static String abbreviate(String name) {
    return name.length() <= ABBREVIATED_LENGTH
        ? "'" + name + "'"
        : "'" + name.substring(0, ABBREVIATED_LENGTH) + "…'";
  }
}
