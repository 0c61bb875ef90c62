package io.kringle.cli.support;

import io.kringle.common.io.ControlCharacters;

/**
 * Writes raw bytes to the output, and detects whether a stream is a terminal. The launcher script
 * sets system properties for that, since Java cannot test a single stream.
 */
public final class Terminal {
  private Terminal() {}

  public static boolean isIn() {
    return Boolean.getBoolean("kringle.terminal.in");
  }

  public static boolean isOut() {
    return Boolean.getBoolean("kringle.terminal.out");
  }

  public static boolean isErr() {
    return Boolean.getBoolean("kringle.terminal.err");
  }

  /** Prints a message as one line of standard error. */
  public static void note(String message) {
    System.err.println(ControlCharacters.escape(message));
  }

  /** Prints a long message to standard error, in lines that fit a terminal. */
  public static void noteWrapped(String prefix, String message) {
    System.err.print(LineWrapper.words(prefix, 2, ControlCharacters.escape(message)));
  }

  /** Prints bytes, followed by a newline only on a terminal. A pipe gets them unchanged. */
  public static void printRaw(byte[] bytes) {
    System.out.write(bytes, 0, bytes.length);
    System.out.print(isOut() ? System.lineSeparator() : "");
    System.out.flush();
  }

  /** Prints bytes and a newline. A pipe gets them unchanged, and a terminal as one line. */
  public static void printLine(byte[] bytes) {
    System.out.writeBytes(isOut() ? ControlCharacters.escape(bytes, false) : bytes);
    System.out.println();
  }

  /** Prints a row of a listing, whose last cell is a value that must not forge another row. */
  public static void printRow(String cells, byte[] value) {
    System.out.print(cells);
    System.out.writeBytes(ControlCharacters.escape(value, false));
    System.out.println();
  }
}
