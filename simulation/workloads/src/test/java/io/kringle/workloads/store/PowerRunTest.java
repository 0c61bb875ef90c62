package io.kringle.workloads.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class PowerRunTest {
  @Test
  void learnerGetsItsCopyAlthoughAnOldDiskHasRepeatedTheGenerationOfItsRemoval() {
    RunConfig config = RunConfig.of(9_400_242, FaultKind.parse("all"));

    assertThat(PowerDriver.WORKLOAD.run(config).violation()).isEmpty();
  }
}
