package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class InvariantTest {
  @Test
  void onlyAViolationThrowsAndItShowsTheState() {
    assertThatCode(() -> Invariant.holds(true, "unsorted")).doesNotThrowAnyException();
    assertThatThrownBy(() -> Invariant.holds(false, "unsorted"))
        .hasMessage("invariant violated: unsorted");
    assertThatThrownBy(() -> Invariant.holds(false, "unsorted", 2, 1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("invariant violated: unsorted [2, 1]");
  }
}
