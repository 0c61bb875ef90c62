package io.kringle.sim.store;

import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.sim.DistortedMessages;
import io.kringle.sim.FuzzedRun;
import io.kringle.sim.HostileReplies;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.seeds.SeedPlan;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Nodes that serve the store, and are told what no sound node says. */
class FuzzedStoreTest {
  private static final Duration LASTS = Duration.ofSeconds(60);

  private final Codec codec = new KryoCodec(Schemas.all());

  private FuzzedRun run(int nodes, Set<FaultKind> faults) {
    StorePlan plan = new StorePlan(new SeedPlan(0, 0, nodes, faults, LASTS, 1), 8, 4);
    return (seed, filter) -> new StoreRun(seed, plan, codec, filter).run().violation();
  }

  @Test
  void noStepThrowsForADistortedMessage() {
    DistortedMessages.distort(run(5, Set.of(FaultKind.CRASH)));
  }

  @Test
  void noStepThrowsForAHostileReply() {
    HostileReplies.answerAtRandom(run(4, Set.of()));
  }
}
