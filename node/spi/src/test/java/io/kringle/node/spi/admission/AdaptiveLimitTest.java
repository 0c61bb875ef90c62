package io.kringle.node.spi.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class AdaptiveLimitTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long NOW = 100 * SECOND;

  private final AdaptiveLimit limit = new AdaptiveLimit();

  private void finishLate(int requests) {
    for (int i = 0; i < requests; i++) {
      limit.record(10, SECOND, SECOND, NOW);
    }
  }

  @Test
  void theLimitFallsOnlyWhenMostRequestsAreLate() {
    finishLate(3);
    assertThat(limit.allowsMoreThan(1_000, NOW)).isTrue();

    finishLate(10);
    assertThat(limit.allowsMoreThan(7, NOW)).isTrue();
    assertThat(limit.allowsMoreThan(8, NOW)).isFalse();
  }

  @Test
  void aPauseDoesNotLowerTheLimitBelowRecentlyProvenConcurrency() {
    limit.record(10, SECOND / 4, SECOND, NOW);

    finishLate(20);

    assertThat(limit.allowsMoreThan(29, NOW)).isTrue();
    assertThat(limit.allowsMoreThan(31, NOW)).isFalse();
  }

  @Test
  void theLimitLapsesAfterTenSecondsInWhichItIsNotReached() {
    finishLate(20);

    assertThat(limit.allowsMoreThan(8, NOW + 9 * SECOND)).isFalse();
    assertThat(limit.allowsMoreThan(0, NOW + 18 * SECOND)).isTrue();
    assertThat(limit.allowsMoreThan(8, NOW + 18 * SECOND)).isFalse();
    assertThat(limit.allowsMoreThan(0, NOW + 29 * SECOND)).isTrue();
    assertThat(limit.allowsMoreThan(1_000, NOW + 29 * SECOND)).isTrue();
  }
}
