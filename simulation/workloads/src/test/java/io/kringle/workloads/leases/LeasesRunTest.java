package io.kringle.workloads.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.TestSize;
import io.kringle.workloads.SeedSearch;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LeasesRunTest {

  private static SeedRuns run(RunConfig config, int seeds) {
    return SeedRuns.run(LeasesDriver.WORKLOAD::run, config, seeds, 2, run -> {});
  }

  @Test
  void theInvariantsHoldUnderAllFaults() {
    int seeds = TestSize.of(3, 20);
    SeedRuns runs = run(SeedSearch.underAllFaults(1).with(WorkloadOption.SECONDS, 40), seeds);

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(LeaseChecker.GRANTS)).isGreaterThan(20L * seeds);
    assertThat(runs.measurements().count(LeaseChecker.LOST)).isPositive();
  }

  @Test
  void withoutFaultsWaitersKeepTheirOrderAndNoLeaseIsLost() {
    int seeds = TestSize.of(1, 3);
    SeedRuns runs = run(RunConfig.of(1, Set.of()), seeds);

    assertThat(runs.violations()).isEmpty();
    assertThat(runs.measurements().count(LeaseChecker.GRANTS)).isGreaterThan(20L * seeds);
    assertThat(runs.measurements().count(FenceChecker.GUARDED)).isGreaterThan(34L * seeds);
    assertThat(runs.measurements().count(FenceChecker.FENCED)).isGreaterThan(34L * seeds);
  }

  @Test
  void aSeedIsReproducible() {
    RunResult first = LeasesDriver.WORKLOAD.run(SeedSearch.brief(5));

    assertThat(first.violation()).isEmpty();
    assertThat(LeasesDriver.WORKLOAD.run(SeedSearch.brief(5)).traceHash())
        .isEqualTo(first.traceHash());
  }
}
