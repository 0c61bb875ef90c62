package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DurationTextTest {
  @ParameterizedTest
  @CsvSource({"0s, PT0S", "1500ms, PT1.5S", "90s, PT90S", "90m, PT90M", "48h, P2D"})
  void aDurationIsWrittenInTheLargestExactUnitAndReadBack(String text, Duration duration) {
    assertThat(DurationText.of(duration)).isEqualTo(text);
    assertThat(DurationText.parse(text)).contains(duration);
  }

  @Test
  void daysAreRead() {
    assertThat(DurationText.parse("2d")).contains(Duration.ofDays(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "s", "-1s", "1.5s", "1 s", "1w", "1234567890123s"})
  void otherFormsAreNotDurations(String text) {
    assertThat(DurationText.parse(text)).isEmpty();
  }
}
