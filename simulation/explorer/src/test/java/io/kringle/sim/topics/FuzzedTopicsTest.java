package io.kringle.sim.topics;

import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.sim.DistortedMessages;
import io.kringle.sim.FuzzedRun;
import io.kringle.sim.HostileReplies;
import io.kringle.sim.seeds.SeedPlan;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Nodes that serve topics, and are told what no sound node says. */
class FuzzedTopicsTest {
  private static final Duration LASTS = Duration.ofSeconds(60);

  private final Codec codec = new KryoCodec(Schemas.all());

  private FuzzedRun run() {
    TopicsPlan plan = new TopicsPlan(new SeedPlan(0, 0, 4, Set.of(), LASTS, 1), 8, 2, 600);
    return (seed, filter) -> new TopicsRun(seed, plan, codec, filter).run().violation();
  }

  @Test
  void noStepThrowsForADistortedMessage() {
    DistortedMessages.distort(run());
  }

  @Test
  void noStepThrowsForAHostileReply() {
    HostileReplies.answerAtRandom(run());
  }
}
