package io.kringle.ring;

/** Checks invariants of protocol state. */
public final class Invariant {

  private Invariant() {}

  public static void holds(boolean condition, String what) {
    if (!condition) {
      throw new IllegalStateException("invariant violated: " + what);
    }
  }
}
