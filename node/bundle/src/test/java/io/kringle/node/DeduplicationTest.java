package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.EnqueuedTask;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleTopic;
import io.kringle.KringleTopics;
import io.kringle.Retention;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.common.RequestKey;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.replication.OutboxPosition;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics and queues recognize a repetition by time or by its sender, however busy they are. */
@Tag("integration")
final class DeduplicationTest {
  private static final String NAME = "orders";
  private static final Id SENDER = Id.ofKey("an entity");
  private static final byte[] BODY = {1};

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder()
          .nodes(3)
          .set("tasks.max-retained", 10)
          .set("tasks.retention", "20m")
          .inlineHandlers()
          .start();

  @AfterEach
  void close() {
    ring.close();
  }

  private KringleTopics topics() {
    return ring.node(0).topics();
  }

  private KringleQueue<byte[]> queue() {
    return ring.node(0).tasks().queue(NAME, byte[].class);
  }

  private static void assertReused(KringleFuture<?> result) {
    assertThatThrownBy(result::await)
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.INVALID)
        .hasMessageContaining(RequestKey.REUSED);
  }

  private void publishOthers() {
    topics().setRetention(NAME, new Retention(1, 1, Duration.ofDays(1))).await();
    IntStream.range(0, 2_000)
        .mapToObj(i -> topics().publish(NAME, BODY))
        .toList()
        .forEach(KringleFuture::await);
  }

  private void restartAll() {
    IntStream.range(0, 3).forEach(ring::crash);
    IntStream.range(0, 3).forEach(ring::restart);
    ring.run(Duration.ofSeconds(30));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2_000_000})
  void topicRejectsUsedKeyWithAnotherMessage(int size) {
    KringleTopic<String> topic = topics().topic(NAME, String.class);
    long first = topic.publishOnce("key", "a".repeat(size)).await().sequence();

    assertReused(topic.publishOnce("key", "b".repeat(size)));
    assertReused(topics().publishOnce(NAME, "key", BODY));
    assertThat(topic.publishOnce("key", "a".repeat(size)).await().sequence()).isEqualTo(first);
  }

  @Test
  void topicRemembersAKeyForTwoMinutesAfterItsMessageIsTrimmed() {
    long first = topics().publishOnce(NAME, "key", BODY).await().sequence();
    publishOthers();
    ring.run(Duration.ofSeconds(80));
    restartAll();

    assertThat(topics().publishOnce(NAME, "key", BODY).await().sequence()).isEqualTo(first);

    ring.run(Duration.ofMinutes(12));
    assertThat(topics().publishOnce(NAME, "key", BODY).await().sequence()).isEqualTo(2_002);
  }

  @Test
  void queueRemembersAKeyForTheRetentionHoweverManyTasksFollow() {
    TaskOptions unique = TaskOptions.DEFAULT.unique("key");
    queue().work((task, run) -> {}, 1);
    String first = queue().enqueue(BODY, unique).await().id();
    IntStream.range(0, 50).forEach(i -> queue().enqueue(BODY).await());
    ring.run(Duration.ofMinutes(18));
    assertThat(queue().find(first).await()).isPresent();
    restartAll();

    assertThat(queue().enqueue(BODY, unique).await().id()).isEqualTo(first);
    assertReused(queue().enqueue(new byte[2], unique));

    ring.run(Duration.ofMinutes(12));
    assertThat(queue().enqueue(BODY, unique).await().isNew()).isTrue();
  }

  @Test
  void uniqueKeyWithAnotherBodyFailsOnlyItsOwnTask() {
    TaskOptions unique = TaskOptions.DEFAULT.unique("key");

    List<KringleFuture<EnqueuedTask>> results =
        queue()
            .enqueueAll(
                List.of(
                    new TaskRequest<>(BODY, unique),
                    new TaskRequest<>(new byte[2], unique),
                    new TaskRequest<>(BODY, unique.headers(Headers.of("retry", "1")))));

    assertReused(results.get(1));
    assertThat(results.get(2).await())
        .isEqualTo(new EnqueuedTask(results.get(0).await().id(), false));
    assertThat(queue().status().await().waiting()).isOne();
  }

  private static KringleFuture<?> send(
      Kringle from, boolean toTopic, long version, Long... messages) {
    OutboxPosition position = new OutboxPosition(SENDER, version, List.of(messages));
    return toTopic
        ? from.feature(OutboxReceivers.Topics.class).publish(NAME, position, BODY, Headers.NONE)
        : from.feature(OutboxReceivers.Queues.class)
            .enqueue(NAME, position, BODY, TaskOptions.DEFAULT);
  }

  private long taken(boolean byTopic) {
    return byTopic
        ? topics().describe(NAME).await().orElseThrow().lastSequence()
        : queue().status().await().waiting();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void outboxMessagesArriveOnceLongAfterTheirKeysWouldHaveExpired(boolean toTopic) {
    send(ring.node(0), toTopic, 5, 71L, 13L).await();
    send(ring.node(0), toTopic, 5, 13L).await();
    if (toTopic) {
      publishOthers();
    }
    long before = taken(toTopic);
    ring.run(Duration.ofMinutes(12));
    restartAll();

    send(ring.node(1), toTopic, 6, 71L, 13L, 40L).await();
    send(ring.node(1), toTopic, 6, 13L, 40L).await();
    assertThat(taken(toTopic)).isEqualTo(before);

    send(ring.node(1), toTopic, 6, 40L).await();
    assertThatThrownBy(send(ring.node(0), toTopic, 5, 13L)::await)
        .hasMessageContaining("a later version of the outbox");
    assertThat(taken(toTopic)).isEqualTo(before + 1);
  }
}
