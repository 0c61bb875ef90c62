package io.kringle.common.io;

import java.io.BufferedReader;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads text that a person has provided. Programs on Windows begin it with a byte order mark, which
 * is not content. Every method skips the mark of UTF-8, and throws {@link CharConversionException}
 * for that of UTF-16.
 */
public final class TextInput {
  private static final int MAX_MARK_BYTES = 3;

  private TextInput() {}

  /** Returns the bytes after the mark. Waits for the first byte. */
  public static InputStream of(InputStream source) throws IOException {
    // A BufferedInputStream would call available(), which a named pipe need not support.
    PushbackInputStream in = new PushbackInputStream(source, MAX_MARK_BYTES);
    if (skip(in, 0xFF, 0xFE) || skip(in, 0xFE, 0xFF)) {
      throw new CharConversionException(
          "the text is UTF-16: convert it with 'iconv -f UTF-16 -t UTF-8'");
    }
    skip(in, 0xEF, 0xBB, 0xBF);
    return in;
  }

  /** Opens a file. */
  public static InputStream open(Path file) throws IOException {
    InputStream in = Files.newInputStream(file);
    try {
      return of(in);
    } catch (IOException unreadable) {
      in.close();
      throw unreadable;
    }
  }

  /** Opens a file of UTF-8. Reading fails at malformed bytes. */
  public static BufferedReader reader(Path file) throws IOException {
    return new BufferedReader(
        new InputStreamReader(open(file), StandardCharsets.UTF_8.newDecoder()));
  }

  /** Reads a small file of UTF-8, and fails if it is malformed. */
  public static String read(Path file) throws IOException {
    try (InputStream in = open(file)) {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(in.readAllBytes()))
          .toString();
    }
  }

  /** Reads no further than the first difference, because a terminal may have no more to read. */
  private static boolean skip(PushbackInputStream in, int... prefix) throws IOException {
    for (int matched = 0; matched < prefix.length; matched++) {
      int next = in.read();
      if (next != prefix[matched]) {
        if (next >= 0) {
          in.unread(next);
        }
        for (int i = matched - 1; i >= 0; i--) {
          in.unread(prefix[i]);
        }
        return false;
      }
    }
    return true;
  }
}
