package io.kringle.common.io;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Escapes the characters that could forge a line or control a terminal, as Java source does.
 * Backslashes stay, so text that is escaped twice reads the same.
 */
public final class ControlCharacters {
  private static final int C1_LEAD = 0xC2;

  private ControlCharacters() {}

  /** Returns a text as one line. */
  public static String escape(String text) {
    if (text.chars().noneMatch(ControlCharacters::isControl)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder();
    text.chars().forEach(each -> escaped.append(isControl(each) ? escape(each) : (char) each));
    return escaped.toString();
  }

  /**
   * Escapes the control characters in bytes that are mostly UTF-8, and keeps all other bytes.
   *
   * @param keepsLayout whether line feeds and tabs stay
   */
  public static byte[] escape(byte[] bytes, boolean keepsLayout) {
    ByteArrayOutputStream escaped = new ByteArrayOutputStream(bytes.length);
    int at = 0;
    while (at < bytes.length) {
      int first = bytes[at] & 0xFF;
      boolean isPair = first == C1_LEAD && at + 1 < bytes.length && bytes[at + 1] < (byte) 0xA0;
      int point = isPair ? bytes[at + 1] & 0xFF : first;
      boolean isLayout = keepsLayout && (point == '\n' || point == '\t');
      if ((isPair || point < 0x80) && isControl(point) && !isLayout) {
        escaped.writeBytes(escape(point).getBytes(StandardCharsets.US_ASCII));
      } else {
        escaped.write(first);
      }
      at += isPair ? 2 : 1;
    }
    return escaped.toByteArray();
  }

  private static String escape(int control) {
    return switch (control) {
      case '\t' -> "\\t";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      default -> "\\u" + HexFormat.of().toHexDigits((char) control);
    };
  }

  private static boolean isControl(int point) {
    int type = Character.getType(point);
    return type == Character.CONTROL
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }
}
