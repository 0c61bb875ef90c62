package io.kringle.workloads.leases;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.SeedSearch;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the simulation finds each planted bug. A search starts at a seed that found it. */
@Tag("long")
class PlantedLeaseBugsTest {

  @ParameterizedTest
  @CsvSource({
    "NEW_LEADER_GRANTS_AT_ONCE, 'join,suspension', 4, 1",
    // Only the faults that are aimed at holders.
    "HOLDER_COUNTS_FROM_THE_REPLY, 'pause,partition', 3600, 4",
    "SILENCE_IS_FORGOTTEN, '', 3, 2",
    // A seed whose leases have shards of their own.
    "COUNTER_IS_FORGOTTEN, 'crash,join', 3, 5",
  })
  void simulationDetectsPlantedBug(PlantedLeaseBug bug, String faults, int interval, long first) {
    Codec codec = new KryoCodec(Schemas.all());
    LongFunction<RunConfig> config =
        seed ->
            SeedSearch.hectic(seed, faults, 4, 20).with(WorkloadOption.FAULT_INTERVAL, interval);
    SeedSearch.assertFound(
        bug,
        first,
        seed ->
            violation(config.apply(seed).with(bug.filter(codec)))
                .filter(text -> text.contains(bug.symptom)),
        seed -> violation(config.apply(seed)));
  }

  private static Optional<String> violation(RunConfig config) {
    return LeasesDriver.WORKLOAD.run(config).violation();
  }
}
