package io.kringle.node.spi.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CongestionLimitTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private static void endLate(CongestionLimit limit, long second) {
    for (int concurrency = 1; concurrency <= 50; concurrency++) {
      limit.end(concurrency, SECOND, true, second * SECOND);
    }
  }

  @Test
  void pausesDoNotLowerTheLimitButASecondRoundOfLateCallsDoes() {
    CongestionLimit limit = new CongestionLimit(0);
    endLate(limit, 10);
    endLate(limit, 20);
    assertThat(limit.isInForce()).isFalse();
    endLate(limit, 21);
    assertThat(limit.isInForce()).isTrue();
  }

  @Test
  void aSteadyDelayBelowTheLateThresholdDoesNotPinTheLimit() {
    CongestionLimit limit = new CongestionLimit(0);
    endLate(limit, 9);
    endLate(limit, 10);
    long delay = Duration.ofMillis(320).toNanos();

    for (int round = 1; round <= 40; round++) {
      int running = 1;
      while (limit.isInForce() && !limit.isReached(running)) {
        running++;
      }
      for (int call = 0; call < running; call++) {
        limit.end(running, delay, true, 10 * SECOND + round * delay);
      }
    }

    assertThat(limit.isInForce()).isFalse();
  }

  @Test
  void aLoweredLimitExpiresAfterAMinuteWithoutCalls() {
    CongestionLimit limit = new CongestionLimit(0);
    endLate(limit, 9);
    endLate(limit, 10);

    limit.expire(Duration.ofSeconds(69).toNanos());
    assertThat(limit.isInForce()).isTrue();
    limit.expire(Duration.ofSeconds(71).toNanos());
    assertThat(limit.isInForce()).isFalse();
  }
}
