package io.kringle.ring;

/** Assertions that detect bugs by checking the internal state of a protocol. */
public final class Invariant {

  private Invariant() {}

  public static void holds(boolean condition, String expectation) {
    if (!condition) {
      throw new IllegalStateException("invariant violated: expected that " + expectation);
    }
  }
}
