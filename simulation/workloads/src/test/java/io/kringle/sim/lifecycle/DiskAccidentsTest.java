package io.kringle.sim.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.workloads.store.StoreDriver;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
final class DiskAccidentsTest {
  @ParameterizedTest
  @EnumSource(names = {"FULL_DISKS", "SLOW_DISK"})
  void theRingRecoversInTheFirstRunWithDisks(Procedure procedure) {
    List<Procedure> all = List.of(Procedure.values());

    RunResult result =
        LongStream.iterate(all.indexOf(procedure), seed -> seed + all.size())
            .limit(20)
            .mapToObj(DiskAccidentsTest::run)
            .filter(run -> run.measurements().count(UnplannedFaults.FAULTS) > 0)
            .findFirst()
            .orElseThrow();

    assertThat(result.violation()).isEmpty();
  }

  private static RunResult run(long seed) {
    RunConfig config =
        RunConfig.of(seed, Set.of())
            .with(Procedures.COUNT, 1)
            .with(Procedures.NODES, Operator.REPLICAS);
    return Run.withProcedures(List.of(StoreDriver.PROVIDER)).run(config);
  }
}
