package io.kringle.cli.load;

import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Decodes a file so that malformed UTF-8 costs only the row that has it. */
public final class RowText {
  /** Valid input never decodes to a lone surrogate. */
  private static final String NOT_UTF8 = "\uDC80";

  private RowText() {}

  /** Returns a reader that gives a lone surrogate for malformed bytes. */
  public static Reader decode(InputStream in) {
    return new InputStreamReader(
        in,
        StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(NOT_UTF8));
  }

  /** Returns whether a text has an unpaired surrogate, which UTF-8 cannot encode. */
  public static boolean hasLoneSurrogate(String text) {
    return text.codePoints().anyMatch(point -> point >= 0xD800 && point <= 0xDFFF);
  }
}
