package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FreeSpaceTest {
  private static final long HOLD = FreeSpace.HOLD.toNanos();

  private final FreeSpace space = new FreeSpace(128);

  @Test
  void reportsAShortageAtOnce() {
    assertThat(space.measured(155, 0)).isEqualTo(155);
    assertThat(space.measured(20, 1)).isEqualTo(20);
  }

  @Test
  void staysBelowTheReserveUntilTheSpaceHasLasted() {
    space.measured(124, 0);
    assertThat(space.measured(155, HOLD - 1)).isEqualTo(127);
    space.measured(117, HOLD);
    assertThat(space.measured(143, 2 * HOLD - 1)).isEqualTo(127);
    assertThat(space.measured(143, 2 * HOLD)).isEqualTo(143);
  }
}
