package io.kringle.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.sim.FaultKind;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.workloads.ForgetfulMerge.Forgotten;
import io.kringle.workloads.leases.LeasesRun;
import java.util.EnumSet;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@code sim leases} finds a lost fence. A search starts at a seed that found it. */
@Tag("long")
class LostFenceTest {

  private static final int MAX_SEEDS = 100;

  @ParameterizedTest
  @CsvSource({"FENCES, 5", "FENCES_IN_A_SPLIT, 4"})
  void simulationDetectsLostFence(Forgotten what, long first) {
    WorldFilter bug = new ForgetfulMerge(new KryoCodec(Schemas.all()), what);
    long seed = first - 1;
    Optional<String> found = Optional.empty();
    while (found.isEmpty() && seed < MAX_SEEDS) {
      found = violation(++seed, bug).filter(text -> text.contains("follows a newer one"));
    }
    System.out.println(what + " is found by seed " + seed + ": " + found.orElse("no"));

    assertThat(found).as("seed %d with the bug", seed).isPresent();
    assertThat(violation(seed, WorldFilter.NONE)).as("seed %d without the bug", seed).isEmpty();
  }

  private static Optional<String> violation(long seed, WorldFilter filter) {
    RunConfig config = RunConfig.of(seed, EnumSet.allOf(FaultKind.class)).with(filter);
    return LeasesRun.WORKLOAD.run(config).violation();
  }
}
