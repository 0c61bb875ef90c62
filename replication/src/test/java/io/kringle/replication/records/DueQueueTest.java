package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.context.ManualWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DueQueueTest {
  private final ManualWorld world = new ManualWorld();
  private final List<Long> runs = new ArrayList<>();
  private final DueQueue queue =
      new DueQueue(world, this::now, 4, String::length, () -> runs.add(now()));

  private long now() {
    return Duration.ofNanos(world.now()).toMillis();
  }

  private void put(String key, long at) {
    queue.put(new DueQueue.Due(at, key, 0));
    queue.schedule(0);
  }

  private List<String> pollAll(long now) {
    return Stream.generate(() -> queue.poll(now))
        .takeWhile(Optional::isPresent)
        .map(due -> due.orElseThrow().key())
        .toList();
  }

  @Test
  void runsItsTaskOnceWhenTheEarliestKeyIsDue() {
    put("a", 300);
    put("b", 100);
    put("c", 200);

    world.run(Duration.ofSeconds(1));

    assertThat(runs).containsExactly(100L);
    assertThat(pollAll(200)).containsExactly("b", "c");
  }

  @Test
  void aKeyHasOnlyItsLatestTime() {
    put("a", 100);
    put("a", 300);

    assertThat(pollAll(299)).isEmpty();
    assertThat(pollAll(300)).containsExactly("a");
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void dropsTheLatestKeysBeyondItsCapacityAndRemembersWhenTheyAreDue() {
    put("a", 400);
    put("b", 300);
    put("c", 200);
    put("ddd", 100);

    assertThat(queue.firstDropped()).isEqualTo(300);
    assertThat(pollAll(Long.MAX_VALUE)).containsExactly("ddd", "c");
  }

  @Test
  void aTimeBeyondTheRangeOfATimerIsCheckedAgainAfterADay() {
    put("a", Long.MAX_VALUE - 1);

    world.run(Duration.ofDays(2));

    assertThat(runs).containsExactly(Duration.ofDays(1).toMillis());
  }

  @Test
  void runsNothingAfterItsEnd() {
    put("a", 100);
    queue.end();
    put("b", 50);

    world.run(Duration.ofSeconds(1));

    assertThat(runs).isEmpty();
  }
}
