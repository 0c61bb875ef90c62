package io.kringle.cli.support;

import java.io.PrintStream;

/** Bytes that a command prints as they are, so that in a file or a pipe they stay the same. */
public final class RawOutput {
  private RawOutput() {}

  /** Prints bytes, with a newline behind them on a terminal only. */
  public static void print(byte[] bytes) {
    PrintStream out = System.out;
    out.write(bytes, 0, bytes.length);
    if (Terminal.isOut()) {
      out.println();
    }
    out.flush();
  }
}
