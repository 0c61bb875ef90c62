package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Waits between attempts. */
class BackOffTest {

  private static BackOff backOff(long first, long max) {
    return new BackOff(Duration.ofMillis(first), Duration.ofMillis(max), new SplittableRandom(5));
  }

  @Test
  void delaysDoubleUpToLimit() {
    BackOff backOff = backOff(100, 400);
    for (long mean : new long[] {100, 200, 400, 400, 400}) {
      assertThat(backOff.next())
          .isBetween(Duration.ofMillis(mean / 2), Duration.ofMillis(mean * 3 / 2));
    }
  }

  @Test
  void zeroInitialDelayStaysZero() {
    BackOff backOff = backOff(0, 0);
    assertThat(backOff.next()).isZero();
    assertThat(backOff.next()).isZero();
  }

  @Test
  void rejectsNegativeDelayOrLimitBelowInitialDelay() {
    assertThatIllegalArgumentException().isThrownBy(() -> backOff(2, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> backOff(-1, 1));
  }
}
