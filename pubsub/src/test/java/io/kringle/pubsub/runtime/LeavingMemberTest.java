package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleTopics;
import io.kringle.TopicHandler;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that leaves keeps no ordering key whose message its handler has not begun. */
@Tag("integration")
final class LeavingMemberTest {
  private static final String TOPIC = "orders";
  private static final GroupOptions PATIENT = GroupOptions.DEFAULT.ackTimeout(Duration.ofHours(1));

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, Duration.ofMinutes(1));
  }

  /** The member reads the chunks of a large message after its delivery, which widens the race. */
  @Test
  void messageThatReachesTheHandlerAfterTheLeaveGoesToAnotherMember() {
    KringleTopics topics = ring.node(0).topics();
    get(get(topics.join(TOPIC, "billing", _ -> {}, PATIENT)).leave());
    for (long round = 1; round <= 4; round++) {
      List<Long> received = new ArrayList<>();
      TopicHandler handler = message -> received.add(message.sequence());
      get(topics.publish(TOPIC, new byte[2 << 20], Headers.orderingKey("order")));
      GroupMembership first = get(topics.join(TOPIC, "billing", handler, PATIENT));
      ring.run(Duration.ofNanos((round - 1) * 500_000));
      get(first.leave());

      GroupMembership second = get(ring.node(1).topics().join(TOPIC, "billing", handler, PATIENT));
      ring.run(Duration.ofSeconds(15));

      assertThat(received).containsExactly(round);
      get(second.leave());
    }
  }
}
