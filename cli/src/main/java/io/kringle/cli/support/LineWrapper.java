package io.kringle.cli.support;

import java.util.List;

/**
 * Wraps text at 80 columns with a hanging indent. A chunk is never split, so that a long host name
 * can still be copied.
 */
public final class LineWrapper {
  public static final int WIDTH = 80;

  private LineWrapper() {}

  /** Wraps a text at spaces; see {@link #lines}. */
  public static String words(String label, int indent, String text) {
    return lines(label, indent, " ", List.of(text.split(" ")));
  }

  /**
   * Joins chunks into lines. The first line starts with {@code label}; each ends with a newline.
   */
  public static String lines(String label, int indent, String separator, List<String> chunks) {
    StringBuilder text = new StringBuilder(label);
    int column = label.length();
    boolean isLineStart = true;
    for (String chunk : chunks) {
      boolean fits = column + separator.length() + chunk.length() <= WIDTH;
      if (!fits && !isLineStart) {
        text.append('\n').append(" ".repeat(indent));
        column = indent;
        isLineStart = true;
      }
      String before = isLineStart ? "" : separator;
      text.append(before).append(chunk);
      column += before.length() + chunk.length();
      isLineStart = false;
    }
    return text.append('\n').toString();
  }
}
