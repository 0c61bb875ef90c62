package io.kringle.blobs.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.World;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class AwaitedRepairsTest {
  private Duration now = Duration.ZERO;
  private final AwaitedRepairs repairs =
      new AwaitedRepairs(
          (World)
              Proxy.newProxyInstance(
                  World.class.getClassLoader(),
                  new Class<?>[] {World.class},
                  (self, method, arguments) -> now.toNanos()));

  private boolean isWaitingAfter(Duration delay) {
    now = now.plus(delay);
    return repairs.isWaiting();
  }

  @Test
  void aSilentShardIsAwaitedForMinutesOnceAnotherHasLackedCopies() {
    repairs.begin(BitSet.valueOf(new long[] {0b11}));
    repairs.answered(0, true);
    repairs.answered(0, false);

    assertThat(isWaitingAfter(Duration.ofMinutes(4))).isTrue();
    assertThat(isWaitingAfter(Duration.ofMinutes(2))).isFalse();
  }

  @Test
  void aSilentShardHardlyDelaysARingWithoutBlobs() {
    repairs.begin(BitSet.valueOf(new long[] {0b11}));
    repairs.answered(0, false);

    assertThat(isWaitingAfter(Duration.ofSeconds(6))).isFalse();
  }
}
