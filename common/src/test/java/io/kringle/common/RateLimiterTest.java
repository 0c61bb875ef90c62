package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RateLimiterTest {
  private static final long SECOND = 1_000_000_000;

  /** The clock overflows during each test. */
  private final long start = Math.subtractExact(Long.MAX_VALUE, SECOND / 2);

  private static long admitted(RateLimiter limiter, long now) {
    return IntStream.range(0, 100).filter(i -> limiter.tryTake(1, now)).count();
  }

  @Test
  void admitsTheBurstAndThenTheRate() {
    RateLimiter limiter = new RateLimiter(2, 5);

    assertThat(admitted(limiter, start)).isEqualTo(5);
    assertThat(admitted(limiter, start + SECOND)).isEqualTo(2);
    assertThat(admitted(limiter, start + 60 * SECOND)).isEqualTo(5);
  }

  @Test
  void unitsBeyondTheBurstCauseADelay() {
    RateLimiter limiter = new RateLimiter(100, 100);

    assertThat(limiter.take(100, start)).isZero();
    assertThat(limiter.take(200, start)).isEqualTo(2 * SECOND);
    assertThat(limiter.delay(start + SECOND)).isEqualTo(SECOND);
  }

  @Test
  void infiniteRateCausesNoDelay() {
    assertThat(new RateLimiter(Double.POSITIVE_INFINITY, 0).take(1L << 40, start)).isZero();
  }

  @Test
  void limitsEachSenderAndForgetsTheLeastRecent() {
    KeyedRateLimiter<Integer> limiter = new KeyedRateLimiter<>(1, 1);

    assertThat(limiter.tryTake(-1, 1, start)).isTrue();
    assertThat(limiter.tryTake(-1, 1, start)).isFalse();
    assertThat(IntStream.range(0, KeyedRateLimiter.MAX_KEYS))
        .allMatch(sender -> limiter.tryTake(sender, 1, start));
    assertThat(limiter.tryTake(-1, 1, start)).isTrue();
  }
}
