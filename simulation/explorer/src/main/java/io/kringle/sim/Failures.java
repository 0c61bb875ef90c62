package io.kringle.sim;

/** Exceptions in a line. */
public final class Failures {
  private Failures() {}

  /** What was thrown, and where. */
  public static String describe(RuntimeException thrown) {
    StackTraceElement[] at = thrown.getStackTrace();
    return thrown + (at.length == 0 ? "" : ", at " + at[0]);
  }
}
