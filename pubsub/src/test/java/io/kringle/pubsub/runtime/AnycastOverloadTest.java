package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** An overloaded subscriber handles only anycasts whose senders are still waiting. */
class AnycastOverloadTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private int handled;
  private int answered;

  @Test
  void aSubscriberKeepsItsThroughputAtTenTimesItsCapacity() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(1).seed(3).service(node -> node).start()) {
      Kringle node = ring.node(0);
      node.topics().subscribe("jobs", takingASecond(node)).await();

      for (int i = 0; i < 200; i++) {
        node.topics().anycast("jobs", new byte[0], TIMEOUT).thenRun(() -> answered++);
        ring.run(Duration.ofMillis(100));
      }
      ring.run(TIMEOUT);

      assertThat(answered).isGreaterThanOrEqualTo(20).isEqualTo(handled);
      assertThat(node.topics().anycast("jobs", new byte[] {1}, TIMEOUT).await()).containsExactly(1);
    }
  }

  private TopicHandler takingASecond(Kringle node) {
    return new TopicHandler() {
      @Override
      public void received(TopicMessage message) {}

      @Override
      public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
        handled++;
        node.clock().sleep(Duration.ofSeconds(1));
        return CompletableFuture.completedFuture(Optional.of(message.payload()));
      }
    };
  }
}
