package io.kringle.workloads.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class FoundingRunTest {
  @Test
  void ringSurvivesTheLossOfANodeFromItsFirstAcknowledgement() {
    RunConfig config = RunConfig.of(1, Set.of(FaultKind.PARTITION));

    assertThat(FoundingRun.WORKLOAD.run(config).violation()).isEmpty();
  }
}
