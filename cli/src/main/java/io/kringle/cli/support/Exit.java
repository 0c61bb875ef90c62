package io.kringle.cli.support;

/**
 * The exit codes of commands. As in shells, codes above 128 stand for signals; a process that runs
 * out of memory kills itself or exits with {@link #FAILED}.
 */
public final class Exit {
  public static final int DONE = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;
  public static final int NOT_FOUND = 3;
  public static final int CONFLICT = 4;
  public static final int UNAVAILABLE = 5;
  public static final int SERVICE_ERROR = 6;
  public static final int FENCED = 7;

  /** {@code lease run} did not get its lease in time. Programs rarely use this code or the next. */
  public static final int LEASE_TAKEN = 124;

  /** {@code lease run} lost its lease. */
  public static final int LEASE_LOST = 125;

  /** The output pipe was closed: the code of SIGPIPE, which a JVM does not receive. */
  public static final int CLOSED_PIPE = 128 + 13;

  private Exit() {}
}
