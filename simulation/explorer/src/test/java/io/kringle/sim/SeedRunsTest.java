package io.kringle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.seeds.SeedOutcome;
import io.kringle.sim.seeds.SeedPlan;
import io.kringle.sim.seeds.SeedProgress;
import io.kringle.sim.seeds.SeedRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What is told while seeds run. */
final class SeedRunsTest {
  private record Outcome(long seed, Optional<String> violation, List<String> log)
      implements SeedOutcome {}

  @Test
  void aFailureIsToldBeforeTheNextSeedRuns() {
    List<String> told = new ArrayList<>();
    SeedRuns.run(
        new SeedPlan(7, 9, 1, Set.of(), Duration.ofSeconds(1), 1),
        seed -> new Outcome(seed, Optional.of("lost").filter(any -> seed == 8), List.of()),
        new SeedProgress() {
          @Override
          public void accept(long done) {
            told.add(done + " over");
          }

          @Override
          public void failed(SeedOutcome outcome) {
            told.add("seed " + outcome.seed());
          }
        });
    assertThat(told).containsExactly("1 over", "seed 8", "2 over", "3 over");
  }
}
