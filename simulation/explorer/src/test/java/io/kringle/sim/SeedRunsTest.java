package io.kringle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.workload.HistoryText;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the aggregation of results. */
final class SeedRunsTest {
  private static final Figure DEPTH = Figure.maximum("depth", "");

  private final List<String> events = new ArrayList<>();

  private RunResult run(RunConfig config) {
    long seed = config.seed();
    events.add("run " + seed);
    Measurements measured = new Measurements();
    measured.add(Figure.MESSAGES, seed);
    measured.max(DEPTH, seed % 9);
    measured.latency("call", seed % 9);
    return new RunResult(
        seed,
        Optional.of("lost").filter(any -> seed == 8),
        measured,
        seed,
        List.of(),
        HistoryText.NONE);
  }

  @Test
  void aFailureIsReportedBeforeTheNextSeedRuns() {
    SeedRuns.run(
        this::run,
        RunConfig.of(7, Set.of()),
        3,
        1,
        result -> result.violation().ifPresent(events::add));

    assertThat(events).containsExactly("run 7", "run 8", "lost", "run 9");
  }

  @Test
  void measurementsAreMergedAcrossSeeds() {
    SeedRuns runs = SeedRuns.run(this::run, RunConfig.of(7, Set.of()), 3, 1, result -> {});

    Measurements all = runs.measurements();
    assertThat(Stream.of(Figure.RUNS, Figure.VIOLATIONS, Figure.MESSAGES, DEPTH).map(all::count))
        .containsExactly(3L, 1L, 24L, 8L);
    assertThat(all.percentile("call", 50)).isEqualTo(7);
    assertThat(all.slowestSeed("call")).isEqualTo(8);
    assertThat(runs.violations()).isEqualTo(Map.of(8L, "lost"));
  }
}
