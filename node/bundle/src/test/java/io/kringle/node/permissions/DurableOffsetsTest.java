package io.kringle.node.permissions;

import static io.kringle.common.access.Role.WORK;
import static io.kringle.node.permissions.GuardedRing.grant;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.SubscribeOptions;
import io.kringle.TopicSubscription;
import io.kringle.common.Result;
import io.kringle.node.permissions.GuardedRing.Liar;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.Commit;
import io.kringle.pubsub.messages.ConsumerMessage.CommitResult;
import io.kringle.pubsub.messages.ConsumerMessage.ConsumerState;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client cannot make a durable subscription skip messages that are yet to be published. */
class DurableOffsetsTest {
  private static final String TOPIC = "orders";
  private static final String NAME = "billing";

  private final GuardedRing ring = new GuardedRing();

  @AfterEach
  void stop() {
    ring.close();
  }

  private void publish(int messages) {
    for (int i = 0; i < messages; i++) {
      ring.get(ring.member().topics().publish(TOPIC, "message"));
    }
  }

  private List<Long> consume(Kringle node) {
    List<Long> received = new ArrayList<>();
    TopicSubscription subscription =
        ring.get(
            node.topics()
                .subscribe(
                    TOPIC,
                    message -> received.add(message.sequence()),
                    SubscribeOptions.DEFAULT.durable(NAME)));
    ring.run(Duration.ofSeconds(2));
    ring.get(subscription.cancel());
    return received;
  }

  @ParameterizedTest
  @CsvSource({"false, 3, 0", "true, 3, 0", "true, 3, 1", "true, 1, 1"})
  void anOffsetOrEpochThatTheTopicHasNotReachedIsNotCommitted(
      boolean isHolder, long offset, int epoch) {
    Kringle honest = ring.client(grant(WORK, TOPIC));
    consume(honest);
    publish(2);
    Liar liar = ring.liar(grant(WORK, TOPIC));
    IndexEntry consumer = new IndexEntry(Kind.DURABLE, TOPIC, NAME);
    Id collection = ConsumerMessage.collection(consumer);
    long holder =
        liar.ask(collection, new ReadConsumer(consumer))
            .fold(state -> ((ConsumerState) state).holder(), failure -> 0L);
    if (isHolder) {
      assertThat(
              liar.ask(
                  collection,
                  new Commit(TOPIC, NAME, liar.self, 7, holder, 0, 0, Optional.empty(), "")))
          .isEqualTo(Result.ok(new CommitResult(7)));
    }

    assertThat(
            liar.ask(
                    collection,
                    new Commit(
                        TOPIC, NAME, liar.self, 7, holder, offset, epoch, Optional.empty(), ""))
                .isOk())
        .isFalse();
    publish(2);

    assertThat(consume(honest)).containsExactly(1L, 2L, 3L, 4L);
    assertThat(consume(honest)).as("the end of the topic was committed").isEmpty();
  }
}
