package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.context.ManualWorld;
import io.kringle.ring.Arc;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClockLeapTest {
  @Test
  void aWatchSkipsNoRecentChangeAfterALeapOfTheClock() {
    ManualWorld world = new ManualWorld();
    ChangeHistory history = new ChangeHistory(world);
    history.mark(Arc.CIRCLE, 9);
    world.stall(Duration.ofDays(30));
    history.expire();

    assertThat(history.isComplete(Arc.CIRCLE)).isFalse();
    assertThat(history.skip(Arc.CIRCLE, "", 5, Duration.ofSeconds(1).toNanos(), 9)).isEqualTo(5);
    world.run(ChangeHistory.WINDOW);
    assertThat(history.isComplete(Arc.CIRCLE)).isTrue();
  }
}
