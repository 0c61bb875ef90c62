package io.kringle.cli.support;

/** Numbers of things in words. */
public final class Plural {
  private Plural() {}

  /** {@code 1 task}, {@code 2 tasks}. */
  public static String of(long count, String thing) {
    return count + " " + thing + (count == 1 ? "" : "s");
  }
}
