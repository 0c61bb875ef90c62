package io.kringle.cli.support;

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

  /** Prints bytes unchanged, followed by a newline only on a terminal. */
  public static void printRaw(byte[] bytes) {
    System.out.write(bytes, 0, bytes.length);
    System.out.print(isOut() ? System.lineSeparator() : "");
    System.out.flush();
  }

  /** Prints a line that consists of a text and unchanged bytes. */
  public static void printLine(String prefix, byte[] bytes) {
    System.out.print(prefix);
    System.out.write(bytes, 0, bytes.length);
    System.out.println();
  }
}
