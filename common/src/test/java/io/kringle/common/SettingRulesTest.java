package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SettingRulesTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @Test
  void theBoundsThemselvesAreAccepted() {
    assertThatCode(
            () -> {
              SettingRules.requireTime("a", Duration.ofMillis(1));
              SettingRules.requireTime("a", YEAR);
              SettingRules.requireTimeOrZero("a", Duration.ZERO);
              SettingRules.requireTimeOrZero("a", YEAR);
              SettingRules.requireNotNegative("a", 0);
              SettingRules.requireBetween("a", 2, 2, 2);
              SettingRules.requireNotShorter("a", YEAR, "b", YEAR);
            })
        .doesNotThrowAnyException();
  }

  @Test
  void aValueBeyondABoundIsRefusedWithTheRule() {
    assertThatThrownBy(() -> SettingRules.requireTime("a", Duration.ZERO))
        .hasMessage("a must be between 1ms and 365d, was 0s");
    assertThatThrownBy(() -> SettingRules.requireTime("a", YEAR.plusMillis(1)))
        .hasMessageContaining("365d");
    assertThatThrownBy(() -> SettingRules.requireTimeOrZero("a", Duration.ofSeconds(-1)))
        .hasMessage("a must be between 0s and 365d, was -1s");
    assertThatThrownBy(() -> SettingRules.requireTimeOrZero("a", YEAR.plusMillis(1)))
        .hasMessageContaining("365d");
    assertThatThrownBy(() -> SettingRules.requireNotNegative("a", -1))
        .hasMessage("a must be at least 0, was -1");
    assertThatThrownBy(() -> SettingRules.requireBetween("a", 1, 2, 3))
        .hasMessage("a must be between 2 and 3, was 1");
    assertThatThrownBy(() -> SettingRules.requireBetween("a", 4, 2, 3))
        .hasMessage("a must be between 2 and 3, was 4");
    assertThatThrownBy(() ->
            SettingRules.requireNotShorter("a", Duration.ofSeconds(1), "b", Duration.ofMinutes(1)))
        .hasMessage("a must be at least b, 1m, was 1s");
  }
}
