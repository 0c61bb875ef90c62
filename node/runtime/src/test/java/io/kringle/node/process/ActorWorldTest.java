package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.TimeOfDay;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ActorWorldTest {
  private final AtomicLong systemMillis = new AtomicLong(1_000);

  /** Reading the time needs no actor, event loop or transport. */
  private final ActorWorld world =
      new ActorWorld(
          null, null, new SplittableRandom(1), null, new TimeOfDay(systemMillis::get, () -> 0));

  @Test
  void timeOfDayIsFixedDuringAStep() {
    systemMillis.set(2_000);
    world.beginStep();
    systemMillis.set(2_001);

    assertThat(world.wallClock()).isEqualTo(2_000);

    world.beginStep();

    assertThat(world.wallClock()).isEqualTo(2_001);
  }

  @Test
  void timeOfDayIsKnownWhileTheStackIsAssembled() {
    assertThat(world.wallClock()).isEqualTo(1_000);
  }
}
