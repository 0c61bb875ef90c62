package io.kringle.cli;

import java.io.PrintStream;

/** Bytes that a command prints as they are, so that in a file or a pipe they stay the same. */
final class RawOutput {
  private RawOutput() {}

  /** Prints bytes, with a newline behind them on a terminal only. */
  static void print(byte[] bytes) {
    PrintStream out = System.out;
    out.write(bytes, 0, bytes.length);
    if (Terminal.isOut()) {
      out.println();
    }
    out.flush();
  }
}
