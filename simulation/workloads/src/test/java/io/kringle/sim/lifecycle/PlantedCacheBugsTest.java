package io.kringle.sim.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunConfig;
import io.kringle.workloads.caches.CachesDriver;
import io.kringle.workloads.store.StoreDriver;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the lifecycle simulation finds each planted bug of caches in a few short runs. */
@Tag("long")
final class PlantedCacheBugsTest {
  private static final int MAX_SEEDS = 20;

  @ParameterizedTest
  @EnumSource
  void simulationDetectsPlantedBug(PlantedCacheBug bug) {
    Optional<String> found = Optional.empty();
    for (int i = 0; i < MAX_SEEDS && found.isEmpty(); i++) {
      // A merge leaves the nodes alone, so the ring is stable and the run is cheap.
      long seed =
          List.of(Procedure.values()).indexOf(Procedure.MERGE)
              + (long) i * Procedure.values().length;
      RunConfig config =
          RunConfig.of(seed, Set.of())
              .with(Procedures.COUNT, 1)
              .with(Procedures.NODES, Operator.REPLICAS)
              .with(bug.filter());
      found =
          Run.withProcedures(List.of(CachesDriver.PROVIDER, StoreDriver.PROVIDER))
              .run(config)
              .violation();
    }

    assertThat(found).get(STRING).contains(bug.symptom);
  }
}
