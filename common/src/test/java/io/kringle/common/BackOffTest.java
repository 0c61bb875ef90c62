package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Stream;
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

  @Test
  void aDelayGrowsByItsFactorUpToTheMaximum() {
    Duration max = Duration.ofSeconds(10);

    assertThat(BackOff.grow(Duration.ofSeconds(3), 3, max)).hasSeconds(9);
    assertThat(BackOff.grow(Duration.ofSeconds(4), 3, max)).isEqualTo(max);
  }

  @Test
  void jitterSpreadsADelayAroundItsMean() {
    SplittableRandom seeded = new SplittableRandom(1);

    assertThat(
            Stream.generate(() -> BackOff.jitter(Duration.ofNanos(4), seeded).toNanos()).limit(100))
        .containsOnly(2L, 3L, 4L, 5L);
  }
}
