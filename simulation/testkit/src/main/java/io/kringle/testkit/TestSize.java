package io.kringle.testkit;

/**
 * Chooses the size of a test that repeats itself, such as its number of seeds or nodes. A build
 * uses the small sizes, and {@code -Dkringle.test.large=true} selects the large ones.
 */
public final class TestSize {
  private TestSize() {}

  /** Returns {@code large} if large sizes are selected, and otherwise {@code small}. */
  public static int of(int small, int large) {
    return Boolean.getBoolean("kringle.test.large") ? large : small;
  }
}
