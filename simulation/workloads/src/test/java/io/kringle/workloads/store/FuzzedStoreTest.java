package io.kringle.workloads.store;

import io.kringle.sim.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.DistortedMessages;
import io.kringle.workloads.FuzzedRun;
import io.kringle.workloads.HostileReplies;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that serve the store, and are told what no sound node says. */
@Tag("long")
class FuzzedStoreTest {
  private static FuzzedRun run(int nodes, Set<FaultKind> faults) {
    return (seed, filter) ->
        StoreDriver.WORKLOAD
            .run(
                RunConfig.of(seed, faults)
                    .with(filter)
                    .with(WorkloadOption.NODES, nodes)
                    .with(WorkloadOption.SECONDS, 30)
                    .with(StoreDriver.CLIENTS, 8)
                    .with(StoreDriver.KEYS, 4))
            .violation();
  }

  @Test
  void nodesSurviveMutatedMessages() {
    DistortedMessages.distort(run(5, Set.of(FaultKind.CRASH)));
  }

  @Test
  void nodesSurviveHostileReplies() {
    HostileReplies.answerAtRandom(run(4, Set.of()));
  }
}
