package io.kringle.cli.support;

/**
 * What a command's exit code says. Codes above 128 are a signal's, as shells number them; a process
 * that runs out of memory kills itself, or fails as any other.
 */
public final class Exit {
  public static final int DONE = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;
  public static final int NOT_FOUND = 3;
  public static final int CONFLICT = 4;
  public static final int UNAVAILABLE = 5;

  /**
   * The reader of the output went away: what SIGPIPE, which a JVM does not get, would have left.
   */
  public static final int CLOSED_PIPE = 128 + 13;

  private Exit() {}
}
