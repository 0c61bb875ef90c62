package io.kringle.cli.support;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Text that stays within its line: what could break a line, or steer a terminal, is escaped. */
public final class TerminalEscapes {
  private TerminalEscapes() {}

  /**
   * A text with {@code \t}, {@code \n}, {@code \r}, {@code \\} and {@code \}{@code u001b} instead
   * of the characters; only these, so it can be undone.
   */
  public static String text(String text) {
    StringBuilder escaped = new StringBuilder();
    text.codePoints().forEach(point -> append(escaped, point));
    return escaped.toString();
  }

  private static void append(StringBuilder escaped, int point) {
    switch (point) {
      case '\t' -> escaped.append("\\t");
      case '\n' -> escaped.append("\\n");
      case '\r' -> escaped.append("\\r");
      case '\\' -> escaped.append("\\\\");
      default -> {
        if (breaksLines(point)) {
          escaped.append(String.format(Locale.ROOT, "\\u%04x", point));
        } else {
          escaped.appendCodePoint(point);
        }
      }
    }
  }

  private static boolean breaksLines(int point) {
    int type = Character.getType(point);
    return type == Character.CONTROL
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }

  /** Bytes that are no text: what is not printable ASCII as {@code \xff}. */
  public static String bytes(byte[] bytes) {
    StringBuilder escaped = new StringBuilder();
    for (char one : new String(bytes, StandardCharsets.ISO_8859_1).toCharArray()) {
      escaped.append(
          one >= ' ' && one < 0x7F
              ? String.valueOf(one)
              : String.format(Locale.ROOT, "\\x%02x", (int) one));
    }
    return escaped.toString();
  }
}
