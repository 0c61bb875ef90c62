package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.context.ManualWorld;
import io.kringle.replication.records.DueQueue.Due;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DueQueueTest {
  private final ManualWorld world = new ManualWorld();
  private final long origin = world.now();
  private final List<Long> runs = new ArrayList<>();
  private final DueQueue queue =
      new DueQueue(world, this::millis, 3, String::length, () -> runs.add(millis()));

  private long millis() {
    return Duration.ofNanos(world.now() - origin).toMillis();
  }

  private void put(String key, long at) {
    queue.put(new Due(at, key, 0));
    queue.schedule(0);
  }

  private List<String> dueAt(long now) {
    List<String> keys = new ArrayList<>();
    while (queue.isDue(now)) {
      keys.add(queue.removeFirst().key());
    }
    return keys;
  }

  @Test
  void aKeyIsDueOnlyAtItsLatestTime() {
    put("a", 10);
    put("b", 20);
    put("a", 30);

    assertThat(dueAt(29)).containsExactly("b");
    assertThat(dueAt(30)).containsExactly("a");
  }

  @Test
  void aFullQueueDropsTheLatestKeysAndRemembersTheFirstOfThem() {
    put("a", 10);
    put("b", 40);
    put("c", 30);
    put("dd", 20);

    assertThat(queue.firstDropped()).isEqualTo(30);
    assertThat(dueAt(100)).containsExactly("a", "dd");
  }

  @Test
  void anEarlierKeyMovesTheOnlyTimer() {
    put("a", 500);
    put("b", 100);
    put("c", 900);

    world.run(Duration.ofSeconds(1));

    assertThat(runs).containsExactly(100L);
  }

  @Test
  void anEndedQueueRunsNothing() {
    put("a", 100);
    queue.end();
    put("b", 50);

    world.run(Duration.ofSeconds(1));

    assertThat(runs).isEmpty();
  }
}
