package io.kringle.cli;

/** Numbers of things in words. */
final class Plural {
  private Plural() {}

  /** {@code 1 task}, {@code 2 tasks}. */
  static String of(long count, String thing) {
    return count + " " + thing + (count == 1 ? "" : "s");
  }
}
