package io.kringle.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is drawn is within its bounds, and all of them are used. */
final class SeededRandomTest {
  private static final Duration LEAST = Duration.ofMillis(100);
  private static final Duration MAX_SIZE = Duration.ofSeconds(10);

  private final SeededRandom random = new SeededRandom(1);

  @Test
  void halfOfTheDurationsAreBelowTheGeometricMean() {
    List<Duration> drawn = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      drawn.add(random.between(LEAST, MAX_SIZE));
    }
    assertThat(drawn).allMatch(each -> each.compareTo(LEAST) >= 0 && each.compareTo(MAX_SIZE) <= 0);
    Duration mean = Duration.ofSeconds(1);
    assertThat(drawn.stream().filter(each -> each.compareTo(mean) < 0).count())
        .isBetween(450L, 550L);
  }

  /** There is no logarithm of it: every draw was zero, and a fault that was to last did not. */
  @Test
  void rejectsZeroAsLowerBoundOfDuration() {
    assertThatThrownBy(() -> random.between(Duration.ZERO, MAX_SIZE))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("PT0S");
  }
}
