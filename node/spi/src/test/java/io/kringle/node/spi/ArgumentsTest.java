package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArgumentsTest {
  private static final Duration MAX = Duration.ofDays(3_650);

  @Test
  void aTimeoutIsPositiveAndAtMostTenYears() {
    assertThat(Arguments.timeout(Duration.ofNanos(1))).hasNanos(1);
    assertThat(Arguments.timeout(MAX)).isEqualTo(MAX);
    for (Duration invalid : List.of(Duration.ofNanos(-1), Duration.ZERO, MAX.plusNanos(1))) {
      assertThatIllegalArgumentException().isThrownBy(() -> Arguments.timeout(invalid));
    }
  }

  @Test
  void aDelayMayAlsoBeZero() {
    assertThat(Arguments.delay(Duration.ZERO)).isZero();
    assertThat(Arguments.delay(MAX)).isEqualTo(MAX);
    for (Duration invalid : List.of(Duration.ofNanos(-1), MAX.plusNanos(1))) {
      assertThatIllegalArgumentException().isThrownBy(() -> Arguments.delay(invalid));
    }
  }
}
