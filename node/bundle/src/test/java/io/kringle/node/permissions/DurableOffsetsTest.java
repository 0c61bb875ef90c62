package io.kringle.node.permissions;

import static io.kringle.common.access.Role.WORK;
import static io.kringle.node.permissions.GuardedRing.grant;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.SubscribeOptions;
import io.kringle.TopicSubscription;
import io.kringle.common.Bytes;
import io.kringle.node.permissions.GuardedRing.Liar;
import io.kringle.pubsub.protocol.durable.DurableEntry;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.stored.OpId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  @CsvSource({
    "0, 3, 0, false",
    "1, 3, 0, false",
    "1, 3, 0, true",
    "1, 3, 1, false",
    "1, 1, 1, false"
  })
  void anOffsetOrEpochThatTheTopicHasNotReachedIsNotCommitted(
      long term, long offset, int epoch, boolean isBatched) {
    Kringle honest = ring.client(grant(WORK, TOPIC));
    consume(honest);
    publish(2);
    Liar liar = ring.liar(grant(WORK, TOPIC));
    Bytes valid = new DurableEntry(term, 0, 0, liar.self).encode();
    Bytes early = new DurableEntry(term, offset, epoch, liar.self).encode();
    LedgerMessage.Add commit =
        new LedgerMessage.Add(
            DurableSubscriptions.ledger(TOPIC, NAME),
            List.of(new OpId(1, 1), new OpId(1, 2)),
            List.of(valid, early),
            LedgerMessage.Add.ANYWHERE,
            0);

    liar.ask(isBatched ? new LedgerMessage.AddAll(List.of(commit)) : commit);
    publish(2);

    assertThat(consume(honest)).containsExactly(1L, 2L, 3L, 4L);
    assertThat(consume(honest)).as("the end of the topic was committed").isEmpty();
  }
}
