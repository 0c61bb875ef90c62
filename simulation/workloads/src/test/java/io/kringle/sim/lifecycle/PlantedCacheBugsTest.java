package io.kringle.sim.lifecycle;

import io.kringle.sim.WorldFilter;
import io.kringle.sim.run.Run;
import io.kringle.workloads.SeedSearch;
import io.kringle.workloads.caches.CachesDriver;
import io.kringle.workloads.store.StoreDriver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the simulation finds each planted bug of caches in a few short runs. */
@Tag("long")
final class PlantedCacheBugsTest {

  private static final Map<Long, Optional<String>> WITHOUT_BUG = new ConcurrentHashMap<>();

  @ParameterizedTest
  @EnumSource
  void simulationDetectsPlantedBug(PlantedCacheBug bug) {
    SeedSearch.assertFound(
        bug,
        1,
        seed -> violation(seed, bug.filter()).filter(text -> text.contains(bug.symptom)),
        seed -> WITHOUT_BUG.computeIfAbsent(seed, any -> violation(seed, WorldFilter.NONE)));
  }

  /** Without faults, the ring is stable and the run is cheap. */
  private static Optional<String> violation(long seed, WorldFilter filter) {
    return Run.light(List.of(CachesDriver.PROVIDER, StoreDriver.PROVIDER))
        .run(SeedSearch.hectic(seed, "", 3, 30).with(filter))
        .violation();
  }
}
