package io.kringle.workloads.pubsub;

import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.DistortedMessages;
import io.kringle.workloads.FuzzedRun;
import io.kringle.workloads.HostileReplies;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that serve topics, and are told what no sound node says. */
@Tag("long")
class FuzzedTopicsTest {
  private static FuzzedRun run() {
    return (seed, filter) ->
        TopicsDriver.WORKLOAD
            .run(
                RunConfig.of(seed, Set.of())
                    .with(filter)
                    .with(WorkloadOption.NODES, 4)
                    .with(WorkloadOption.SECONDS, 30)
                    .with(TopicsDriver.MESSAGES, 600))
            .violation();
  }

  @Test
  void nodesSurviveMutatedMessages() {
    DistortedMessages.distort(run());
  }

  @Test
  void nodesSurviveHostileReplies() {
    HostileReplies.answerAtRandom(run());
  }
}
