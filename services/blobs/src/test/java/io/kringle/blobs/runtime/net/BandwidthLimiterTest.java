package io.kringle.blobs.runtime.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class BandwidthLimiterTest {
  private final EmbeddedChannel clock = new EmbeddedChannel();
  private final long[] bytes = new long[2];
  private long nanos;
  private final BandwidthLimiter limiter =
      new BandwidthLimiter(clock.eventLoop(), () -> nanos, 1_000_000);

  private void transferForever(int connection) {
    limiter.await(allowed -> {
      bytes[connection] += allowed;
      transferForever(connection);
      return allowed;
    });
  }

  private void pass(int millis) {
    clock.freezeTime();
    for (int i = 0; i < millis; i++) {
      nanos += MILLISECONDS.toNanos(1);
      clock.advanceTimeBy(1, MILLISECONDS);
      clock.runPendingTasks();
    }
  }

  @Test
  void connectionsShareTheRateEvenlyAndSmoothly() {
    transferForever(0);
    transferForever(1);

    for (int step = 1; step <= 50; step++) {
      pass(20);
      assertThat(bytes[0] + bytes[1]).isBetween(step * 20_000L, step * 20_000L + 10_000);
      assertThat(bytes[0] - bytes[1]).isBetween(0L, 10_000L);
    }
  }

  @Test
  void idleTimeSavesUpATenthOfASecond() {
    pass(5_000);
    transferForever(0);

    pass(100);

    assertThat(bytes[0]).isBetween(190_000L, 210_000L);
  }
}
