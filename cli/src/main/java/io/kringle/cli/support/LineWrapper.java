package io.kringle.cli.support;

import java.util.List;

/**
 * Lines that fit a terminal of 80 columns: pieces go on in the next line, behind a margin, where
 * they would not fit. A piece is never cut, so one that is wider than that, such as a long host
 * name, can still be copied.
 */
public final class LineWrapper {
  public static final int WIDTH = 80;

  private LineWrapper() {}

  /** Lines of a text that may be broken at each blank, as {@link #lines}. */
  public static String words(String first, int margin, String text) {
    return lines(first, margin, " ", List.of(text.split(" ")));
  }

  /**
   * Lines of pieces, each line ended by a newline.
   *
   * @param first what the first line begins with
   * @param margin of the lines that follow, in blanks
   * @param between two pieces of a line
   */
  public static String lines(String first, int margin, String between, List<String> chunks) {
    StringBuilder text = new StringBuilder(first);
    int column = first.length();
    boolean begins = true;
    for (String chunk : chunks) {
      boolean fits = column + between.length() + chunk.length() <= WIDTH;
      if (!fits && !begins) {
        text.append('\n').append(" ".repeat(margin));
        column = margin;
        begins = true;
      }
      String before = begins ? "" : between;
      text.append(before).append(chunk);
      column += before.length() + chunk.length();
      begins = false;
    }
    return text.append('\n').toString();
  }
}
