package io.kringle.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

final class RestorePlanTest {
  private static final long EPOCH = 1L << 40;

  @Test
  void restoredVersionsAndTokensSkipEpochsAndKeepTheirCount() {
    RestorePlan plan = RestorePlan.skipping(2, 9, 3 * EPOCH + 17, 4);

    assertThat(plan).isEqualTo(new RestorePlan(9, 5 * EPOCH, 6));
    assertThat(plan.versionOf(3 * EPOCH + 17)).isEqualTo(5 * EPOCH + 17);
  }

  @Test
  void aPlanOutOfRangeIsRefused() {
    RestorePlan last = new RestorePlan(1, 1L << 59, 1 << 17);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> RestorePlan.skipping(1, 1, last.versionBase(), 0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RestorePlan.skipping(1, 1, 0, last.recoveries()));
    assertThatIllegalArgumentException().isThrownBy(() -> new RestorePlan(1, -1, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> new RestorePlan(1, 0, -1));
  }
}
