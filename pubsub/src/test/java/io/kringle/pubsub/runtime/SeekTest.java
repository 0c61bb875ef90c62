package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleTopics;
import io.kringle.Retention;
import io.kringle.Seek;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicStatus;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Consumers start at a time, are moved while they run, and are named when they are stuck. */
@Tag("integration")
final class SeekTest {
  private static final String TOPIC = "orders";
  private static final String NAME = "billing";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration MOMENT = Duration.ofSeconds(8);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final KringleTopics topics = ring.node(joinedClient()).topics();
  private final List<TopicMessage> received = new ArrayList<>();

  enum Kind {
    GROUP,
    DURABLE;

    Seek to(Start position) {
      return new Seek(NAME, this == GROUP, position, false);
    }
  }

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

  /** Returns what stops the consumer. */
  private Runnable consume(Kind kind, Start from, TopicHandler handler) {
    if (kind == Kind.GROUP) {
      var member = get(topics.join(TOPIC, NAME, handler, GroupOptions.DEFAULT.from(from)));
      return () -> get(member.leave());
    }
    SubscribeOptions options = SubscribeOptions.DEFAULT.durable(NAME).from(from);
    var subscription = get(topics.subscribe(TOPIC, handler, options));
    return () -> get(subscription.cancel());
  }

  private void publish(int count, int bytes, Headers headers) {
    IntStream.range(0, count)
        .mapToObj(i -> topics.publish(TOPIC, new byte[bytes], headers))
        .toList()
        .forEach(this::get);
  }

  private void publish(int count) {
    publish(count, 10, Headers.NONE);
  }

  private List<Long> drain() {
    ring.run(MOMENT);
    List<Long> numbers = received.stream().map(TopicMessage::sequence).toList();
    received.clear();
    return numbers;
  }

  private static List<Long> numbers(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  private Seek.Result seek(Seek seek) {
    return get(topics.seek(TOPIC, seek)).orElseThrow();
  }

  private Optional<TopicStatus.Stuck> stuck(Kind kind) {
    TopicStatus status = get(topics.describe(TOPIC)).orElseThrow();
    return kind == Kind.GROUP
        ? status.groups().getFirst().stuck()
        : status.durables().getFirst().stuck();
  }

  private String actions() {
    return IntStream.range(0, 3)
        .mapToObj(node -> get(ring.node(node).health()).actions())
        .toList()
        .toString();
  }

  private void failAtThree(TopicMessage message) {
    if (message.sequence() == 3) {
      throw new IllegalStateException("no such\ncustomer");
    }
    received.add(message);
  }

  private long firstAt(Instant time) {
    SubscribeOptions options = SubscribeOptions.DEFAULT.from(new Start.At(time));
    var subscription = get(topics.subscribe(TOPIC, _ -> {}, options));
    get(subscription.cancel());
    return subscription.first();
  }

  @Test
  void subscriberStartsWithTheFirstMessageOfItsTime() {
    get(topics.subscribe(TOPIC, received::add));
    for (int burst = 0; burst < 12; burst++) {
      publish(5, 40_000, Headers.NONE);
      ring.run(Duration.ofMillis(100));
    }
    List<TopicMessage> all = List.copyOf(received);
    assertThat(all).hasSize(60);

    for (int first = 0; first < all.size(); first += 5) {
      assertThat(firstAt(all.get(first).time())).isEqualTo(first + 1);
      assertThat(firstAt(all.get(first + 4).time().plusNanos(1))).isEqualTo(first + 6);
    }
    assertThat(firstAt(Instant.MIN)).isEqualTo(1);
    assertThat(firstAt(Instant.MAX)).isEqualTo(61);
  }

  @ParameterizedTest
  @EnumSource
  void newConsumerStartsAtATime(Kind kind) {
    get(topics.subscribe(TOPIC, received::add));
    publish(5);
    ring.run(Duration.ofSeconds(1));
    Instant later = received.getLast().time().plusMillis(500);
    publish(5);
    drain();

    consume(kind, new Start.At(later), received::add);

    assertThat(drain()).containsExactlyInAnyOrderElementsOf(numbers(6, 10));
  }

  @ParameterizedTest
  @EnumSource
  void runningConsumerRepeatsTheMessagesAfterEachRewind(Kind kind) {
    consume(kind, new Start.Now(), received::add);
    publish(10);
    publish(10, 10, Headers.orderingKey("a"));
    assertThat(drain()).hasSize(20);

    Seek rewind = kind.to(new Start.After(5));
    assertThat(seek(rewind.dryRun())).isEqualTo(new Seek.Result(6, 15, 0));
    assertThat(drain()).isEmpty();

    for (int round = 0; round < 2; round++) {
      assertThat(seek(rewind)).isEqualTo(new Seek.Result(6, 15, 0));
      assertThat(drain()).containsExactlyInAnyOrderElementsOf(numbers(6, 20));
    }
    publish(1);
    assertThat(drain()).containsExactly(21L);
  }

  @ParameterizedTest
  @EnumSource
  void rewindKeepsTheMessagesOfAStoppedConsumerBeyondTheirRetention(Kind kind) {
    get(topics.setRetention(TOPIC, Retention.ofItems(10)));
    Runnable stop = consume(kind, new Start.Now(), received::add);
    publish(30);
    drain();
    stop.run();

    assertThat(seek(kind.to(new Start.Oldest()))).isEqualTo(new Seek.Result(21, 10, 0));
    publish(100);
    IntStream.range(0, 3).forEach(ring::crash);
    IntStream.range(0, 3).forEach(ring::restart);
    ring.run(MINUTE);
    consume(kind, new Start.Now(), received::add);

    assertThat(drain()).containsExactlyInAnyOrderElementsOf(numbers(21, 130));
  }

  @ParameterizedTest
  @EnumSource
  void stuckConsumerIsNamedUntilASeekSkipsItsMessage(Kind kind) {
    consume(kind, new Start.Now(), this::failAtThree);
    publish(6, 10, Headers.orderingKey("order/17"));
    assertThat(drain()).containsExactly(1L, 2L);
    assertThat(stuck(kind)).isEmpty();
    ring.run(Duration.ofSeconds(30));

    TopicStatus.Stuck stuck = stuck(kind).orElseThrow();
    assertThat(stuck.sequence()).isEqualTo(3);
    assertThat(stuck.orderingKey()).contains("order/17");
    assertThat(stuck.attempts()).isGreaterThan(4);
    assertThat(stuck.error()).contains("no such\ncustomer");
    assertThat(actions())
        .contains(NAME, "message 3", "'order/17'", "no such customer", "[consumer-stuck]");

    assertThat(seek(kind.to(new Start.After(3)))).isEqualTo(new Seek.Result(4, 0, 1));
    assertThat(drain()).containsExactly(4L, 5L, 6L);
    assertThat(actions()).doesNotContain("consumer-stuck");
  }

  @ParameterizedTest
  @EnumSource
  void handlerThatNeverFinishesIsNamedWithinAMinute(Kind kind) {
    CompletableFuture<Void> finished = new CompletableFuture<>();
    TopicHandler hanging =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<?> accept(TopicMessage message) {
            return finished;
          }
        };
    consume(kind, new Start.Now(), hanging);
    publish(1);
    ring.run(Duration.ofSeconds(45));
    assertThat(stuck(kind)).map(TopicStatus.Stuck::sequence).contains(1L);

    finished.complete(null);
    ring.run(MOMENT);
    assertThat(stuck(kind)).isEmpty();
  }

  @Test
  void durableSubscriptionCountsItsDeliveries() {
    consume(
        Kind.DURABLE,
        new Start.Now(),
        message -> {
          received.add(message);
          if (message.delivery() < 3) {
            throw new IllegalStateException("not yet");
          }
        });
    publish(1);
    ring.run(MOMENT);

    assertThat(received).map(TopicMessage::delivery).containsExactly(1, 2, 3);
  }

  @ParameterizedTest
  @EnumSource
  void seekCreatesNoConsumer(Kind kind) {
    publish(1);

    assertThat(get(topics.seek(TOPIC, kind.to(new Start.Oldest())))).isEmpty();
  }
}
