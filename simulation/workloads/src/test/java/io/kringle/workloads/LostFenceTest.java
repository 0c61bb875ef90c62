package io.kringle.workloads;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.workloads.ForgetfulMerge.Forgotten;
import io.kringle.workloads.leases.LeasesDriver;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@code sim leases} finds a lost fence. A search starts at a seed that found it. */
@Tag("long")
class LostFenceTest {

  @ParameterizedTest
  @CsvSource({"FENCES, 1", "FENCES_IN_A_SPLIT, 2"})
  void simulationDetectsLostFence(Forgotten what, long first) {
    WorldFilter bug = new ForgetfulMerge(new KryoCodec(Schemas.all()), what);
    SeedSearch.assertFound(
        what,
        first,
        seed -> violation(seed, bug).filter(text -> text.contains("follows a newer one")),
        seed -> violation(seed, WorldFilter.NONE));
  }

  private static Optional<String> violation(long seed, WorldFilter filter) {
    RunConfig config = SeedSearch.hectic(seed, "drain,join", 4, 25).with(filter);
    return LeasesDriver.WORKLOAD.run(config).violation();
  }
}
