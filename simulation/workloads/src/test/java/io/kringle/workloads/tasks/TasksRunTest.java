package io.kringle.workloads.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Measurements;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.testkit.TestSize;
import io.kringle.workloads.SeedSearch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks under random faults, one seed each. */
class TasksRunTest {

  private static RunResult briefRun(long seed) {
    return TasksDriver.WORKLOAD.run(SeedSearch.brief(seed).with(TasksDriver.TASKS, 30));
  }

  @Test
  @Tag("long")
  void anAcknowledgedTaskGetsOneOutcome() {
    int seeds = TestSize.of(2, 14);
    SeedRuns report =
        SeedRuns.run(
            TasksDriver.WORKLOAD::run, SeedSearch.underAllFaults(1), seeds, 2, result -> {});
    assertThat(report.violations()).isEmpty();
    Measurements counts = report.measurements();
    assertThat(counts.count(TaskChecker.ADDED)).isGreaterThan(108L * seeds);
    assertThat(counts.count(TaskChecker.ATTEMPTS))
        .isGreaterThan(counts.count(TaskChecker.DONE) + counts.count(TaskChecker.DEAD));
    assertThat(counts.count(TaskChecker.DEAD)).isPositive();
    assertThat(counts.count(TaskChecker.LOST)).isZero();
  }

  @Test
  @Tag("long")
  void sameSeedReproducesRun() {
    RunResult one = briefRun(5);
    RunResult same = briefRun(5);
    assertThat(same.traceHash()).isEqualTo(one.traceHash()).isNotEqualTo(briefRun(6).traceHash());
    assertThat(TasksDriver.WORKLOAD.figures())
        .allMatch(figure -> figure.of(same.measurements()) == figure.of(one.measurements()));
  }

  /** Without faults no two attempts of a task are ever under way together. */
  @Test
  @Tag("long")
  void withoutFaultsNoAttemptOverlaps() {
    int seeds = TestSize.of(1, 5);
    SeedRuns report =
        SeedRuns.run(
            TasksDriver.WORKLOAD::run, SeedSearch.hectic(1, "", 4, 20), seeds, 2, result -> {});
    assertThat(report.violations()).isEmpty();
    assertThat(report.measurements().count(TaskChecker.OVERLAPPING)).isZero();
    assertThat(report.measurements().count(TaskChecker.DONE)).isGreaterThan(100L * seeds);
  }

  /** A merge set the clock of an arc back, and tasks were due no more. */
  @Test
  @Tag("long")
  void regressionSeedPasses() {
    assertThat(Run.of(TasksDriver.PROVIDER).run(SeedSearch.underAllFaults(1_000_629)).violation())
        .isEmpty();
  }
}
