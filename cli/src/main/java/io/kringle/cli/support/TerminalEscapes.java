package io.kringle.cli.support;

import io.kringle.common.io.ControlCharacters;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Escapes characters that could break a line or control a terminal. */
public final class TerminalEscapes {
  private TerminalEscapes() {}

  /** Escapes control characters, line separators and backslashes reversibly, as Java does. */
  public static String text(String text) {
    return ControlCharacters.escape(text.replace("\\", "\\\\"));
  }

  /** Returns a further line with a name and its escaped value; nothing if the value is empty. */
  public static String field(String name, String value) {
    return value.isEmpty() ? "" : "\n" + name + ": " + text(value);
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
