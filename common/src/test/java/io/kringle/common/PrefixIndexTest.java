package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PrefixIndexTest {
  private final PrefixIndex<Integer> index = new PrefixIndex<>();

  @Test
  void findsTheValuesOfAllPrefixesOfAKey() {
    index.add("a/b", 1);
    index.add("a", 2);
    index.add("a", 3);
    index.add("a/c", 4);
    index.add("a/b/c", 5);

    assertThat(index.matching("a/b")).containsExactly(2, 3, 1);
    assertThat(index.matching("")).isEmpty();
  }

  @Test
  void keepsOtherPrefixesOfTheSameLengthWhenOneIsRemoved() {
    index.add("a", 1);
    index.add("b", 2);
    index.remove("a", 1);
    index.remove("b", 1);

    assertThat(index.matching("a")).isEmpty();
    assertThat(index.matching("b")).containsExactly(2);
  }
}
