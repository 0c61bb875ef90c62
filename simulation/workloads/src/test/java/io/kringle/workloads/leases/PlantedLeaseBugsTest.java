package io.kringle.workloads.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.FaultKind;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import java.util.EnumSet;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the simulation finds each planted bug. A search starts at a seed that found it. */
@Tag("long")
class PlantedLeaseBugsTest {

  private static final int MAX_SEEDS = 300;

  @ParameterizedTest
  @CsvSource({
    "NEW_LEADER_GRANTS_AT_ONCE, 2",
    "HOLDER_COUNTS_FROM_THE_REPLY, 13",
    "SILENCE_IS_FORGOTTEN, 2",
    "COUNTER_IS_FORGOTTEN, 1",
  })
  void simulationDetectsPlantedBug(PlantedLeaseBug bug, long first) {
    Codec codec = new KryoCodec(Schemas.all());
    long seed = first - 1;
    Optional<String> found = Optional.empty();
    while (found.isEmpty() && seed < MAX_SEEDS) {
      found = violation(++seed, bug.filter(codec)).filter(text -> text.contains(bug.symptom));
    }
    System.out.println(bug + " is found by seed " + seed + ": " + found.orElse("no"));

    assertThat(found).as("seed %d with the bug", seed).isPresent();
    assertThat(violation(seed, WorldFilter.NONE)).as("seed %d without the bug", seed).isEmpty();
  }

  private static Optional<String> violation(long seed, WorldFilter filter) {
    return new LeasesRun(RunConfig.of(seed, EnumSet.allOf(FaultKind.class)).with(filter))
        .run()
        .violation();
  }
}
