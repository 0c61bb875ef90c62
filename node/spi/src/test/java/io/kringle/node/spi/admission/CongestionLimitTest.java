package io.kringle.node.spi.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CongestionLimitTest {
  @Test
  void aLoweredLimitExpiresAfterAMinuteWithoutCalls() {
    CongestionLimit limit = new CongestionLimit(0);
    for (int i = 0; i < 10; i++) {
      limit.end(WindowSize.MIN, Duration.ofSeconds(5).toNanos(), true, 0);
    }

    limit.expire(Duration.ofSeconds(59).toNanos());
    assertThat(limit.isInForce()).isTrue();
    limit.expire(Duration.ofSeconds(61).toNanos());
    assertThat(limit.isInForce()).isFalse();
  }
}
