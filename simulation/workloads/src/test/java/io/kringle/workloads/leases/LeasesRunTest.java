package io.kringle.workloads.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.testkit.TestSize;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeasesRunTest {

  private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

  private static SeedRuns run(Set<FaultKind> faults, int seeds) {
    return SeedRuns.run(LeasesDriver.WORKLOAD::run, RunConfig.of(1, faults), seeds, 2, run -> {});
  }

  @Test
  @Tag("long")
  void theInvariantsHoldUnderAllFaults() {
    int seeds = TestSize.of(8, 20);
    SeedRuns runs = run(ALL, seeds);

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(LeaseChecker.GRANTS)).isGreaterThan(20L * seeds);
    assertThat(runs.measurements().count(LeaseChecker.LOST)).isPositive();
  }

  @Test
  void withoutFaultsWaitersKeepTheirOrderAndNoLeaseIsLost() {
    int seeds = TestSize.of(2, 3);
    SeedRuns runs = run(Set.of(), seeds);

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(LeaseChecker.GRANTS)).isGreaterThan(20L * seeds);
    assertThat(runs.measurements().count(FenceChecker.GUARDED)).isGreaterThan(34L * seeds);
    assertThat(runs.measurements().count(FenceChecker.FENCED)).isGreaterThan(34L * seeds);
  }

  @Test
  void aSeedIsReproducible() {
    RunResult first = LeasesDriver.WORKLOAD.run(RunConfig.of(5, ALL));

    assertThat(first.violation()).isEmpty();
    assertThat(LeasesDriver.WORKLOAD.run(RunConfig.of(5, ALL)).traceHash())
        .isEqualTo(first.traceHash());
  }
}
