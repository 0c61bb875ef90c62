package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RangesTest {
  @Test
  void theBoundsOfARangeAreIncluded() {
    assertThat(Ranges.within("size", 1, 1, 3)).isEqualTo(1);
    assertThat(Ranges.within("size", 3, 1, 3)).isEqualTo(3);
    assertThat(Ranges.number("term", Ranges.MAX_NUMBER)).isEqualTo(Ranges.MAX_NUMBER);
    assertThat(Ranges.atMost("keys", 1, List.of("a"))).containsExactly("a");
    Ranges.length("key", "ab", 2);
    Ranges.notNegative("count", 0);
    SettingRules.requireTime("timeout", Duration.ofMillis(1));
    SettingRules.requireTimeOrZero("delay", Duration.ZERO);
  }

  @Test
  void aValueOutOfRangeIsRefusedByName() {
    assertRefused(() -> Ranges.within("size", 0, 1, 3), "size must be between 1 and 3, was 0");
    assertRefused(() -> Ranges.within("size", 4, 1, 3), "size must be between 1 and 3, was 4");
    assertRefused(() -> Ranges.number("term", Ranges.MAX_NUMBER + 1), "term must be between 0");
    assertRefused(() -> Ranges.atMost("keys", 1, List.of("a", "b")), "the size of keys");
    assertRefused(() -> Ranges.length("key", "abc", 2), "the length of key must be at most 2");
    assertRefused(() -> Ranges.notNegative("count", -1), "count must be at least 0, was -1");
    assertRefused(
        () -> SettingRules.requireTime("timeout", Duration.ZERO),
        "timeout must be between 1ms and 365d, was 0s");
    assertRefused(
        () -> SettingRules.requireTimeOrZero("delay", Duration.ofDays(366)), "delay must be");
  }

  private static void assertRefused(Runnable check, String message) {
    assertThatThrownBy(check::run)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void aTextMayHaveExactlyTheMaximumLength() {
    assertThatCode(() -> Ranges.length("name", "abc", 3)).doesNotThrowAnyException();
    assertThatThrownBy(() -> Ranges.length("name", "abcd", 3))
        .hasMessage("the length of name must be at most 3, was 4");
  }
}
