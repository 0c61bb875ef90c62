package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The utilities that share or repeat the timers of a {@link Scheduler}. */
final class SchedulingTest {
  private final ManualScheduler scheduler = new ManualScheduler();
  private final List<Map.Entry<Alarm, Long>> expired = new ArrayList<>();

  private final class Alarm extends Deadline {
    @Override
    protected void expire() {
      expired.add(Map.entry(this, scheduler.now()));
    }
  }

  @Test
  void deadlinesExpireOnTimeAndInOrderUnlessTheyAreCancelled() {
    Deadlines deadlines = new Deadlines(scheduler);
    List<Alarm> alarms = Stream.generate(Alarm::new).limit(200).toList();
    Map<Alarm, Long> due = new LinkedHashMap<>();
    for (int i = 0; i < 1_000; i++) {
      Alarm alarm = alarms.get(scheduler.random().nextInt(alarms.size()));
      due.remove(alarm);
      if (scheduler.random().nextInt(4) == 0) {
        deadlines.cancel(alarm);
      } else {
        due.put(alarm, scheduler.random().nextLong(100));
        deadlines.set(alarm, due.get(alarm));
      }
      deadlines.checkInvariants();
    }
    assertThat(scheduler.timers()).isEqualTo(1);

    scheduler.advance(100);

    assertThat(expired)
        .isEqualTo(due.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList());
    assertThat(alarms).noneMatch(Deadline::isSet);
  }

  @Test
  void aPeriodicTaskStartsWithinOnePeriodAndRepeatsUntilItIsCancelled() {
    List<Long> runs = new ArrayList<>();
    Periodic periodic =
        Periodic.every(scheduler, () -> Duration.ofNanos(100), () -> runs.add(scheduler.now()));

    scheduler.advance(299);
    periodic.cancel();
    scheduler.advance(1_000);

    long first = runs.get(0);
    assertThat(runs).containsExactly(first, first + 100, first + 200);
  }

  @Test
  void deferredCallsRunLaterAndInOrderOnOneTimer() {
    DeferredCalls deferred = new DeferredCalls(scheduler);
    List<String> calls = new ArrayList<>();
    deferred.add(() -> deferred.add(() -> calls.add("nested")));
    deferred.add(() -> calls.add("second"));
    assertThat(calls).isEmpty();
    assertThat(scheduler.timers()).isEqualTo(1);

    scheduler.advance(0);

    assertThat(calls).containsExactly("second", "nested");
  }
}
