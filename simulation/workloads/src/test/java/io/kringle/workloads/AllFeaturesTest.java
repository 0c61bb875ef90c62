package io.kringle.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.run.Run;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.testkit.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every feature keeps its promises under every kind of fault. */
@Tag("long")
final class AllFeaturesTest {
  @Test
  void everyDriverWorksAmidFaultsOfAllKinds() {
    SeedRuns runs =
        SeedRuns.run(
            Run.light(Workloads.DRIVERS)::run,
            SeedSearch.hectic(1, "all", 4, 20),
            TestSize.of(1, 20),
            2,
            result -> {});

    assertThat(runs.violations()).isEmpty();
    assertThat(Workloads.DRIVERS)
        .allSatisfy(each -> assertThat(runs.measurements().count(each.figure())).isPositive());
  }
}
