package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleTopics;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only a handler's success acknowledges a message, and only its failure counts as an attempt. */
@Tag("integration")
final class AcknowledgementTest {
  private static final String TOPIC = "orders";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final SubscribeOptions DURABLE = SubscribeOptions.DEFAULT.durable("audit");

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final Kringle client = ring.node(joinedClient());
  private final KringleTopics topics = client.topics();

  private int joinedClient() {
    int number = ring.addClient();
    get(ring.joined(number));
    return number;
  }

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  private void publish(int count) {
    IntStream.range(0, count)
        .mapToObj(i -> topics.publish(TOPIC, new byte[36]))
        .toList()
        .forEach(this::get);
  }

  private static List<Long> numbers(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  @Test
  void messagesBehindAHangingHandlerUseUpNoAttempts() {
    get(
        topics.join(
            TOPIC,
            "billing",
            message -> client.clock().sleep(Duration.ofDays(1)),
            GroupOptions.DEFAULT));
    publish(16);
    ring.run(Duration.ofMinutes(20));
    assertThat(get(topics.deadLetters(TOPIC, "billing", 0))).isEmpty();

    List<TopicMessage> handled = new ArrayList<>();
    get(topics.join(TOPIC, "billing", handled::add, GroupOptions.DEFAULT));
    publish(16);
    ring.run(Duration.ofSeconds(5));

    assertThat(handled)
        .extracting(TopicMessage::sequence)
        .containsExactlyInAnyOrderElementsOf(numbers(1, 32));
    assertThat(handled)
        .filteredOn(message -> message.delivery() > 1)
        .extracting(TopicMessage::sequence)
        .containsExactly(1L);
  }

  @Test
  void durableSubscriptionRepeatsAFailedMessageBeforeLaterOnes() {
    List<Long> calls = new ArrayList<>();
    TopicHandler failsTwice =
        message -> {
          calls.add(message.sequence());
          if (calls.size() == 2 || calls.size() == 3) {
            throw new IllegalStateException("the database is down");
          }
        };
    get(topics.subscribe(TOPIC, failsTwice, DURABLE));

    publish(4);
    ring.run(Duration.ofSeconds(5));

    assertThat(calls).containsExactly(1L, 2L, 2L, 2L, 3L, 4L);
  }

  @Test
  void hangingHandlerHoldsUpNoOtherKey() {
    TopicHandler hangs = _ -> client.clock().sleep(Duration.ofDays(1));
    get(topics.join(TOPIC, "billing", hangs, GroupOptions.DEFAULT));
    ring.run(Duration.ofSeconds(10));
    LongStream.rangeClosed(1, 20)
        .forEach(key -> get(topics.publish(TOPIC, new byte[1], Headers.orderingKey("" + key))));

    List<TopicMessage> handled = new ArrayList<>();
    get(topics.join(TOPIC, "billing", handled::add, GroupOptions.DEFAULT));
    ring.run(Duration.ofSeconds(3));

    assertThat(handled)
        .map(TopicMessage::sequence)
        .containsExactlyInAnyOrderElementsOf(numbers(2, 20));
    assertThat(handled).map(TopicMessage::delivery).containsOnly(1);
  }

  @Test
  void memberRunsAsManyHandlersAsItsParallelism() {
    List<Long> begun = new ArrayList<>();
    TopicHandler slow =
        message -> {
          begun.add(message.sequence());
          client.clock().sleep(Duration.ofSeconds(10));
        };
    get(topics.join(TOPIC, "billing", slow, GroupOptions.DEFAULT.parallelism(4)));

    publish(10);
    ring.run(Duration.ofSeconds(5));

    assertThat(begun).hasSize(4);
  }
}
