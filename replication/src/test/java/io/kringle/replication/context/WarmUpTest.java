package io.kringle.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.ForwardingWorld;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WarmUpTest {
  private static final Duration TICK = Duration.ofMillis(500);

  private final ManualWorld clock = new ManualWorld();
  private Duration compiled = Duration.ofSeconds(3);
  private long applied;
  private final WarmUp warmUp =
      new WarmUp(
          new ForwardingWorld(clock) {
            @Override
            public Duration compilationTime() {
              return compiled;
            }
          },
          () -> applied);

  private void pass(Duration time, boolean isCompiling, boolean isFollowing) {
    for (long i = time.dividedBy(TICK); i > 0; i--) {
      clock.run(TICK);
      compiled = compiled.plus(isCompiling ? TICK : Duration.ZERO);
      warmUp.tick(isFollowing);
    }
  }

  @Test
  void aNodeMayLeadAfterOneCalmPeriodAndIsWarmAfterSeveralInARow() {
    pass(Duration.ofSeconds(20), true, true);
    assertThat(warmUp.mayLead()).isFalse();
    pass(WarmUp.PERIOD, false, true);
    pass(Duration.ofSeconds(20), true, true);
    assertThat(warmUp.mayLead()).isTrue();
    assertThat(warmUp.isOver()).isFalse();
    pass(WarmUp.PERIOD.multipliedBy(WarmUp.CALM_PERIODS), false, true);
    pass(Duration.ofSeconds(20), true, true);
    assertThat(warmUp.isOver()).isTrue();
  }

  @Test
  void waitingForReplicasIsNoWarmUp() {
    pass(Duration.ofSeconds(20), false, false);
    assertThat(warmUp.mayLead()).isFalse();
  }

  @Test
  void aCompilerThatNeverRestsDoesNotKeepTheNodeCold() {
    pass(WarmUp.MAX_TIME, true, true);
    assertThat(warmUp.mayLead()).isTrue();
    assertThat(warmUp.isOver()).isTrue();
  }

  @Test
  void aBurstOfEntriesCountsAsLoadAtOnceAndThroughAStall() {
    applied += WarmUp.LIGHT_LOAD + 1;
    assertThat(warmUp.isLoaded()).isTrue();
    pass(WarmUp.LOAD_MEMORY, true, true);
    assertThat(warmUp.isLoaded()).isTrue();
    pass(TICK, true, true);
    assertThat(warmUp.isLoaded()).isFalse();
  }
}
