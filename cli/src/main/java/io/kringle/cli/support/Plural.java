package io.kringle.cli.support;

/** Formats a count with a singular or plural noun. */
public final class Plural {
  private Plural() {}

  /** Returns, for example, {@code 1 task} or {@code 2 tasks}. */
  public static String of(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
