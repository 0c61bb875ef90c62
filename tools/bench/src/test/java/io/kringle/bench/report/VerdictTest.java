package io.kringle.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class VerdictTest {
  @Test
  void roundsThatAgreeOnAClearDifferenceAreAWinOrALoss() {
    assertThat(verdict(1.1, 1.3, 2.0)).isEqualTo(Verdict.BETTER);
    assertThat(verdict(0.9, 0.7, 0.5)).isEqualTo(Verdict.WORSE);
  }

  @Test
  void oneRoundThatDisagreesMakesTheSystemsLevel() {
    assertThat(verdict(3.0, 0.9, 3.0)).isEqualTo(Verdict.LEVEL);
    assertThat(verdict(0.3, 1.1, 0.3)).isEqualTo(Verdict.LEVEL);
  }

  @Test
  void aSmallDifferenceIsLevelEvenIfAllRoundsAgree() {
    assertThat(verdict(1.1, 1.15, 1.5)).isEqualTo(Verdict.LEVEL);
    assertThat(verdict(0.9, 0.87, 0.5)).isEqualTo(Verdict.LEVEL);
  }

  @Test
  void aSingleMeasurementNeedsAFactorOfTwo() {
    assertThat(verdict(1.9)).isEqualTo(Verdict.LEVEL);
    assertThat(verdict(2.0)).isEqualTo(Verdict.BETTER);
    assertThat(verdict(0.5)).isEqualTo(Verdict.WORSE);
  }

  private static Verdict verdict(Double... advantages) {
    return Verdict.of(new Figure(List.of(advantages)));
  }
}
