package io.kringle.cli.support;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Escapes characters that could break a line or control a terminal. */
public final class TerminalEscapes {
  private TerminalEscapes() {}

  /** Escapes control characters, line separators and backslashes reversibly, as Java does. */
  public static String text(String text) {
    StringBuilder escaped = new StringBuilder();
    text.codePoints().forEach(point -> append(escaped, point));
    return escaped.toString();
  }

  /** Returns a further line with a name and its escaped value; nothing if the value is empty. */
  public static String field(String name, String value) {
    return value.isEmpty() ? "" : "\n" + name + ": " + text(value);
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

  /** Escapes each byte that is not printable ASCII, as in {@code \xff}. */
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
