package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReadLatencyTest {
  private static final long FAST_NANOS = 10_000;
  private static final long SLOW_NANOS = 1_000_000;

  private final ReadLatency latency = new ReadLatency();

  private boolean isFastAfter(int reads, long nanos) {
    for (int i = 0; i < reads; i++) {
      latency.add(nanos, 1_000);
    }
    return latency.isFast();
  }

  @Test
  void pauseOfTheProcessDoesNotMakeADiskSlow() {
    assertThat(isFastAfter(200, FAST_NANOS)).isTrue();
    assertThat(isFastAfter(1, 1_000 * SLOW_NANOS)).isTrue();
  }

  @Test
  void fewSlowReadsMakeADiskSlowUntilManyAreFast() {
    assertThat(isFastAfter(200, FAST_NANOS)).isTrue();
    assertThat(isFastAfter(8, SLOW_NANOS)).isFalse();
    assertThat(isFastAfter(100, FAST_NANOS)).isFalse();
    assertThat(isFastAfter(100, FAST_NANOS)).isTrue();
  }
}
