package io.kringle.common;

import java.util.Arrays;

/** Assertions that detect bugs by checking the internal state of a protocol. */
public final class Invariant {

  private Invariant() {}

  /**
   * Throws unless the condition is true.
   *
   * @param violation says what is wrong in that case
   * @param state the values that show it, which are formatted only then
   */
  public static void holds(boolean condition, String violation, Object... state) {
    if (!condition) {
      String values = state.length == 0 ? "" : " " + Arrays.toString(state);
      throw new IllegalStateException("invariant violated: " + violation + values);
    }
  }
}
