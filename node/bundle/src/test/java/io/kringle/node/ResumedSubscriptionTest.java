package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.codec.KryoCodec;
import io.kringle.common.access.Grant;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A client subscribes again after an internal restart. */
class ResumedSubscriptionTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final KryoCodec codec = new KryoCodec(Schemas.all());
  private final Simulation simulation =
      new Simulation(1, message -> codec.decodeSent(codec.encode(message)));
  private final List<KringleException.Kind> endings = new ArrayList<>();

  private final class Handler implements TopicHandler {
    @Override
    public void received(TopicMessage message) {}

    @Override
    public void ended(KringleException reason) {
      endings.add(reason.kind());
    }
  }

  @Test
  void subscriptionEndsIfATokenThatArrivesMeanwhileDeniesIt() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).startIn(simulation)) {
      Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
      ring.get(client.topics().subscribe("news", new Handler()), LIMIT);

      CompletableFuture<Void> restart =
          ((LiveNode) client).supervisor.restart(() -> {}).toCompletableFuture();
      AtomicBoolean isReplaced = new AtomicBoolean();
      simulation.watch((now, from, to, message) -> {
        if (from.isClient() && restart.isDone() && !isReplaced.getAndSet(true)) {
          simulation.setGrant(from.id(), Grant.NOTHING);
        }
      });
      ring.run(LIMIT);

      assertThat(endings).containsExactly(KringleException.Kind.PERMISSION_DENIED);
    }
  }
}
