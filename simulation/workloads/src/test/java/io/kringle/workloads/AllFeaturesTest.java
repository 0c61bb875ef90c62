package io.kringle.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every feature keeps its promises under every kind of fault. */
final class AllFeaturesTest {
  private static final int MAX_ROUNDS = 8;

  @Test
  void aBriefRunOfAllFeaturesPasses() {
    assertThat(Run.light(Workloads.DRIVERS).run(SeedSearch.brief(1)).violation()).isEmpty();
  }

  /** Faults may leave a driver no chance in one short run, so further seeds follow if need be. */
  @Test
  @Tag("long")
  void everyDriverWorksAmidFaultsOfAllKinds() {
    int seeds = TestSize.of(1, 20);
    List<Figure> stillZero =
        new ArrayList<>(Workloads.DRIVERS.stream().map(Driver.Provider::figure).toList());
    for (int round = 0; round < MAX_ROUNDS && !stillZero.isEmpty(); round++) {
      SeedRuns runs =
          SeedRuns.run(
              Run.light(Workloads.DRIVERS)::run,
              SeedSearch.hectic(1L + (long) round * seeds, "all", 4, 15),
              seeds,
              2,
              result -> {});

      assertThat(runs.violations()).isEmpty();
      stillZero.removeIf(figure -> runs.measurements().count(figure) > 0);
    }

    assertThat(stillZero).isEmpty();
  }

  static Stream<Named<Workload>> simulationsOfOneFeature() {
    return Workloads.ALL.stream()
        .filter(
            each -> each.options().contains(WorkloadOption.SECONDS) && !each.name().equals("all"))
        .map(each -> Named.of(each.name(), each));
  }

  @ParameterizedTest
  @MethodSource("simulationsOfOneFeature")
  @Tag("integration")
  void aBriefRunPasses(Workload workload) {
    assertThat(workload.run(SeedSearch.brief(1)).violation()).isEmpty();
  }
}
