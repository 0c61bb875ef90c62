package io.kringle.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.run.Run;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.TestSize;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every feature keeps its promises under every kind of fault. */
final class AllFeaturesTest {
  @Test
  @Tag("long")
  void everyDriverWorksAmidFaultsOfAllKinds() {
    SeedRuns runs =
        SeedRuns.run(
            Run.light(Workloads.DRIVERS)::run,
            SeedSearch.hectic(1, "all", 4, 15),
            TestSize.of(1, 20),
            2,
            result -> {});

    assertThat(runs.violations()).isEmpty();
    assertThat(Workloads.DRIVERS)
        .allSatisfy(each -> assertThat(runs.measurements().count(each.figure())).isPositive());
  }

  static Stream<Named<Workload>> simulationsOfOneFeature() {
    return Workloads.ALL.stream()
        .filter(
            each -> each.options().contains(WorkloadOption.SECONDS) && !each.name().equals("all"))
        .map(each -> Named.of(each.name(), each));
  }

  @ParameterizedTest
  @MethodSource("simulationsOfOneFeature")
  void aBriefRunPasses(Workload workload) {
    assertThat(workload.run(SeedSearch.brief(1)).violation()).isEmpty();
  }
}
