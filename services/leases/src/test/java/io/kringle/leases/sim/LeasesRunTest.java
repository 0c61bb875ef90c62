package io.kringle.leases.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeasesRunTest {

  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  private static SeedRuns run(Set<FaultKind> faults, int seeds) {
    return SeedRuns.run(new LeasesWorkload()::run, RunConfig.of(1, faults), seeds, 2, run -> {});
  }

  @Test
  @Tag("long")
  void theInvariantsHoldUnderAllFaults() {
    SeedRuns runs = run(ALL, 20);

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(LeaseChecker.GRANTS)).isGreaterThan(400);
    assertThat(runs.measurements().count(LeaseChecker.LOST)).isPositive();
  }

  @Test
  void withoutFaultsWaitersKeepTheirOrderAndNoLeaseIsLost() {
    SeedRuns runs = run(Set.of(), 3);

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(LeaseChecker.GRANTS)).isGreaterThan(60);
    assertThat(runs.measurements().count(FenceChecker.GUARDED)).isGreaterThan(100);
    assertThat(runs.measurements().count(FenceChecker.FENCED)).isGreaterThan(100);
  }

  @Test
  void aSeedIsReproducible() {
    RunResult first = new LeasesRun(RunConfig.of(5, ALL)).run();

    assertThat(first.violation()).isEmpty();
    assertThat(new LeasesRun(RunConfig.of(5, ALL)).run().traceHash()).isEqualTo(first.traceHash());
  }
}
