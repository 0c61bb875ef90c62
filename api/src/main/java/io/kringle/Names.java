package io.kringle;

import java.util.Optional;

/**
 * The rule for keys of records, and for names of topics, groups and durable subscriptions: 1 to 1
 * 024 bytes of UTF-8. A lone surrogate is refused, as UTF-8 cannot encode it: it would become a
 * question mark, and two names would be one.
 */
public final class Names {
  /** The largest length of a name, in bytes of UTF-8. */
  public static final int MAX_BYTES = 1_024;

  /** No name begins with U+10FFFF, which is no character: Kringle's own entries do. */
  public static final String RESERVED = "\uDBFF\uDFFF";

  private static final int ABBREVIATED_LENGTH = 40;

  private Names() {}

  /** Returns whether a text can be a name. */
  public static boolean isName(String text) {
    return validate(text).isEmpty();
  }

  /**
   * Returns why a text cannot be a name, as the end of a sentence that begins with the name; empty
   * if it can.
   */
  public static Optional<String> validate(String text) {
    if (text.isEmpty()) {
      return Optional.of("is empty");
    }
    return text.startsWith(RESERVED)
        ? Optional.of("begins with U+10FFFF, which is no character")
        : validatePrefix(text);
  }

  /** Returns likewise why no name can begin with a text; any can begin with the empty one. */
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
        return Optional.of(
            "has half a surrogate pair, U+%04X, at index %d".formatted((int) next, i));
      }
    }
    return bytes > MAX_BYTES
        ? Optional.of("has more than " + MAX_BYTES + " bytes of UTF-8")
        : Optional.empty();
  }

  private static boolean isPair(String text, int at) {
    return Character.isHighSurrogate(text.charAt(at))
        && at + 1 < text.length()
        && Character.isLowSurrogate(text.charAt(at + 1));
  }

  /**
   * Checks a name that another node has sent.
   *
   * @throws IllegalArgumentException if it cannot be one
   */
  public static void check(String name) {
    Optional<String> violation = validate(name);
    if (violation.isPresent()) {
      throw new IllegalArgumentException("the name " + abbreviate(name) + " " + violation.get());
    }
  }

  /** Returns a name for a message: quoted, and shortened if it is long. */
  public static String abbreviate(String name) {
    return name.length() <= ABBREVIATED_LENGTH
        ? "'" + name + "'"
        : "'" + name.substring(0, ABBREVIATED_LENGTH) + "…'";
  }
}
