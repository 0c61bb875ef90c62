package io.kringle.testing.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.example.TallyFeature.Add;
import io.kringle.testing.example.TallyFeature.AwaitCount;
import io.kringle.testing.example.TallyFeature.Clear;
import io.kringle.testing.example.TallyFeature.Count;
import io.kringle.testing.example.TallyFeature.Read;
import io.kringle.testing.example.TallyFeature.Tallies;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class TallyFeatureTest extends ServiceContract<Count> {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Override
  protected Id collection() {
    return TallyFeature.KIND.collection("visits");
  }

  @Override
  protected LeaderRequest<Count> command(Peer sender) {
    return new Add(3);
  }

  @Override
  protected LeaderRequest<?> cleanup(Peer sender, Count response) {
    return new Clear();
  }

  @Test
  void aClientWaitsForTheAdditionsOfAllNodes() {
    try (SimulatedRing<Tallies> ring =
        SimulatedRing.builder().nodes(3).service(node -> node.feature(Tallies.class)).start()) {
      Tallies client = ring.get(ring.joined(ring.addClient()), LIMIT);
      CompletionStage<Count> awaited = client.call("visits", new AwaitCount(4));
      for (int node = 0; node < 4; node++) {
        ring.get(ring.service(node).call("visits", new Add(1)), LIMIT);
        ring.run(Duration.ofSeconds(1));
      }

      assertThat(ring.get(awaited, LIMIT)).isEqualTo(new Count(4));
      assertThat(ring.get(client.call("visits", new Read()), LIMIT)).isEqualTo(new Count(4));
    }
  }
}
