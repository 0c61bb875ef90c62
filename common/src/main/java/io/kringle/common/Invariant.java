package io.kringle.common;

/** Assertions that detect bugs by checking the internal state of a protocol. */
public final class Invariant {

  private Invariant() {}

  /** Throws unless the condition is true; {@code violation} says what is wrong in that case. */
  public static void holds(boolean condition, String violation) {
    if (!condition) {
      throw new IllegalStateException("invariant violated: " + violation);
    }
  }
}
