package io.kringle.workloads.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.Measurements;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.TestSize;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks under random faults, one seed each. */
class TasksRunTest {
  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  private static RunResult run(long seed) {
    return TasksDriver.WITH_CALLS.run(RunConfig.of(seed, ALL).with(WorkloadOption.CLIENT_NODES, 0));
  }

  /** A small ring with as many faults as a usual run has. */
  private static RunResult briefRun(long seed) {
    RunConfig config =
        RunConfig.of(seed, ALL)
            .with(WorkloadOption.NODES, 4)
            .with(WorkloadOption.SECONDS, 10)
            .with(WorkloadOption.FAULT_INTERVAL, 3);
    return TasksDriver.WITH_CALLS.run(config.with(TasksDriver.TASKS, 60));
  }

  @Test
  @Tag("long")
  void anAcknowledgedTaskGetsOneOutcome() {
    int seeds = TestSize.of(4, 14);
    SeedRuns report =
        SeedRuns.run(TasksDriver.WORKLOAD::run, RunConfig.of(1, ALL), seeds, 2, result -> {});
    assertThat(report.violations()).isEmpty();
    Measurements counts = report.measurements();
    assertThat(counts.count(TaskChecker.ADDED)).isGreaterThan(108L * seeds);
    assertThat(counts.count(TaskChecker.ATTEMPTS)).isGreaterThan(counts.count(TaskChecker.ADDED));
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
        SeedRuns.run(TasksDriver.WORKLOAD::run, RunConfig.of(1, Set.of()), seeds, 2, result -> {});
    assertThat(report.violations()).isEmpty();
    assertThat(report.measurements().count(TaskChecker.OVERLAPPING)).isZero();
    assertThat(report.measurements().count(TaskChecker.DONE)).isGreaterThan(100L * seeds);
  }

  /** A merge set the clock of an arc back, and tasks were due no more. */
  @Test
  void regressionSeedPasses() {
    assertThat(run(1_000_629).violation()).isEmpty();
  }
}
