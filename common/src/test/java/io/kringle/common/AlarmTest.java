package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AlarmTest {
  private final ManualScheduler scheduler = new ManualScheduler();
  private final List<Long> runs = new ArrayList<>();
  private final Alarm alarm = new Alarm(scheduler, () -> runs.add(scheduler.now()));

  @Test
  void theTaskRunsOnceAtTheEarliestRequestedTime() {
    alarm.within(Duration.ofNanos(20));
    scheduler.advance(5);
    alarm.within(Duration.ofNanos(5));
    alarm.within(Duration.ofNanos(30));
    assertThat(alarm.isSet()).isTrue();

    scheduler.advance(100);

    assertThat(runs).containsExactly(10L);
    assertThat(alarm.isSet()).isFalse();
  }

  @Test
  void anAlarmMayBeSetAgainAfterItHasRun() {
    alarm.within(Duration.ofNanos(10));
    scheduler.advance(10);
    alarm.within(Duration.ofNanos(10));
    scheduler.advance(10);

    assertThat(runs).containsExactly(10L, 20L);
  }
}
