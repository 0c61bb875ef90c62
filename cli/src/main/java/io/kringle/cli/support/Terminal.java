package io.kringle.cli.support;

/** Which streams are a terminal: the script tells, for Java cannot ask about one stream alone. */
public final class Terminal {
  private Terminal() {}

  public static boolean isOut() {
    return Boolean.getBoolean("kringle.terminal.out");
  }

  static boolean isErr() {
    return Boolean.getBoolean("kringle.terminal.err");
  }
}
