package io.kringle.testkit;

import java.util.List;
import java.util.stream.IntStream;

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

  /** Returns all cases if large sizes are selected, and otherwise every {@code stride}-th. */
  public static <T> List<T> sample(int stride, List<T> cases) {
    int step = of(stride, 1);
    return IntStream.range(0, cases.size())
        .filter(i -> i % step == 0)
        .mapToObj(cases::get)
        .toList();
  }
}
