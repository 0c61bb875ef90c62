package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class BootTimeClockTest {
  private long nanos = 17;
  private long wallMillis = 1_000_000;
  private final BootTimeClock clock = new BootTimeClock(() -> nanos, () -> wallMillis);

  private void pass(Duration monotonic, Duration wall) {
    nanos += monotonic.toNanos();
    wallMillis += wall.toMillis();
  }

  private Duration since(long before) {
    return Duration.ofNanos(clock.now() - before);
  }

  @Test
  void countsTimeWhileMachineWasSuspended() {
    long before = clock.now();
    pass(Duration.ofMillis(2), Duration.ofSeconds(10));
    assertThat(since(before)).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(11));
    pass(Duration.ofSeconds(1), Duration.ofSeconds(1));
    assertThat(since(before)).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(12));
  }

  @Test
  void ignoresWallClockBeingSetBack() {
    long before = clock.now();
    pass(Duration.ofMillis(20), Duration.ofHours(-1));
    assertThat(since(before)).isEqualTo(Duration.ofMillis(20));
  }

  @Test
  void smallDifferencesBetweenTheClocksDoNotAddUp() {
    long before = clock.now();
    for (int i = 0; i < 1_000; i++) {
      pass(Duration.ofMillis(10), Duration.ofMillis(i % 2 == 0 ? 12 : 9));
      assertThat(since(before)).isEqualTo(Duration.ofMillis(10L * (i + 1)));
    }
  }

  @Test
  void aDelayBetweenTheTwoReadingsIsNoSuspension() {
    Deque<Duration> delays = new ArrayDeque<>(List.of(Duration.ZERO, Duration.ofSeconds(1)));
    BootTimeClock delayed =
        new BootTimeClock(
            () -> nanos,
            () -> {
              Duration delay = delays.isEmpty() ? Duration.ZERO : delays.remove();
              pass(delay, delay);
              return wallMillis;
            });

    assertThat(delayed.now()).isEqualTo(nanos);
    assertThat(delayed.now()).isEqualTo(nanos);
  }
}
