package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A consumer with a key prefix gets its own messages, and pays for no others. */
@Tag("integration")
final class FilterTest {
  private static final String TOPIC = "orders";
  private static final String NAME = "billing";
  private static final String MINE = "customer/4/";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration MOMENT = Duration.ofSeconds(8);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final int client = joinedClient();
  private final KringleTopics topics = ring.node(client).topics();
  private final List<Long> received = new ArrayList<>();

  enum Kind {
    ON_SERVER,
    ON_CLIENT,
    DURABLE,
    GROUP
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
  private Runnable consume(Kind kind, String prefix, Start from) {
    TopicHandler handler = message -> received.add(message.sequence());
    if (kind == Kind.GROUP) {
      GroupOptions options = GroupOptions.DEFAULT.from(from).keyPrefix(prefix);
      var member = get(topics.join(TOPIC, NAME, handler, options));
      return () -> get(member.leave());
    }
    SubscribeOptions plain = SubscribeOptions.DEFAULT.from(from).keyPrefix(prefix);
    KringleTopics at = kind == Kind.ON_SERVER ? ring.node(0).topics() : topics;
    var subscription =
        get(at.subscribe(TOPIC, handler, kind == Kind.DURABLE ? plain.durable(NAME) : plain));
    return () -> get(subscription.cancel());
  }

  private long publish(String key, int bytes) {
    return get(topics.publish(TOPIC, new byte[bytes], Headers.orderingKey(key))).sequence();
  }

  private void publishOthers(int count) {
    IntStream.range(0, count)
        .mapToObj(i ->
            topics.publish(
                TOPIC,
                new byte[10],
                i % 2 == 0 ? Headers.orderingKey("customer/42/") : Headers.NONE))
        .toList()
        .forEach(this::get);
  }

  private TopicStatus status() {
    return get(topics.describe(TOPIC)).orElseThrow();
  }

  private long lag(Kind kind) {
    return kind == Kind.GROUP
        ? status().groups().getFirst().lag()
        : status().durables().getFirst().lag();
  }

  @ParameterizedTest
  @EnumSource
  void receivesOnlyItsMessagesFromThePastAndThePresent(Kind kind) {
    List<Long> expected = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      expected.add(publish(MINE + "a", 10));
      publishOthers(1_500);
      expected.add(publish(MINE + "a", 1_000_000));
      publish("customer/5/", 1_000_000);
      expected.add(publish(MINE + "a", 10));
      if (round == 0) {
        consume(kind, MINE, new Start.Oldest());
      }
      ring.run(MOMENT);
    }

    assertThat(received).isEqualTo(expected);
  }

  @Test
  void filtersThatCatchUpOverTheSameMessagesEachFindTheirOwn() {
    List<String> keys = List.of("a", "customer/42/x", "customer/43/", "d/1", "d/2", "z");
    List<Long> numbers = new ArrayList<>();
    for (String key : keys) {
      publishOthers(511);
      numbers.add(publish(key, 10));
    }
    publishOthers(600);

    for (int i = 0; i < keys.size(); i++) {
      consume(Kind.ON_SERVER, keys.get(i), new Start.Oldest());
      ring.run(Duration.ofMillis(300));
    }
    assertThat(received).isEqualTo(numbers);
  }

  @Test
  void otherMessagesDoNotReachTheClient() {
    consume(Kind.ON_CLIENT, MINE, new Start.Now());
    publishOthers(100);
    long own = publish(MINE, 10);
    ring.run(MOMENT);

    assertThat(received).containsExactly(own);
    TopicsLayer layer = RingInspector.stack(ring, client).layer(TopicsLayer.class);
    assertThat(layer.topics().stats().topics()).as("the trees that it has joined").isZero();
  }

  @Test
  void idleSubscriberSurvivesItsHostAlthoughItsStartIsNoLongerRetained() {
    get(topics.setRetention(TOPIC, Retention.ofItems(10)));
    consume(Kind.ON_CLIENT, MINE, new Start.Now());
    List<Long> expected = new ArrayList<>();
    for (int server = 0; server < 3; server++) {
      publishOthers(100);
      ring.run(MOMENT);
      ring.crash(server);
      ring.run(MOMENT);
      expected.add(publish(MINE, 10));
      ring.restart(server);
      ring.run(MOMENT);
    }

    assertThat(received).isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource(names = {"DURABLE", "GROUP"})
  void otherMessagesAreNoBacklogOfAConsumerThatIsAway(Kind kind) {
    get(topics.setRetention(TOPIC, Retention.ofItems(1)));
    consume(kind, MINE, new Start.Now()).run();
    publishOthers(200);
    long first = publish(MINE, 10);
    publishOthers(20);
    long second = publish(MINE, 10);
    assertThat(lag(kind)).isEqualTo(2);

    ring.run(Duration.ofMinutes(12));
    assertThat(status().firstSequence()).isEqualTo(first);

    consume(kind, MINE, new Start.Now());
    publishOthers(20);
    ring.run(MOMENT);
    assertThat(received).containsExactly(first, second);
    assertThat(lag(kind)).isZero();
    assertThat(status().messages()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"DURABLE", "GROUP"})
  void anotherFilterIsRefusedAndChangesNothing(Kind kind) {
    consume(kind, MINE, new Start.Now());

    for (String other : List.of("", "customer/")) {
      assertThatThrownBy(() -> consume(kind, other, new Start.Now()))
          .hasMessageContaining("created with the key prefix '" + MINE + "', and not '" + other);
    }
    long own = publish(MINE, 10);
    ring.run(MOMENT);
    assertThat(received).containsExactly(own);
  }

  @ParameterizedTest
  @EnumSource(names = {"DURABLE", "GROUP"})
  void seekCountsAndRepeatsOnlyTheMatches(Kind kind) {
    consume(kind, MINE, new Start.Now());
    long own = publish(MINE, 10);
    publishOthers(50);
    ring.run(MOMENT);

    Seek rewind = new Seek(NAME, kind == Kind.GROUP, new Start.Oldest(), false);
    assertThat(get(topics.seek(TOPIC, rewind))).contains(new Seek.Result(1, 1, 0));
    ring.run(MOMENT);
    assertThat(received).containsExactly(own, own);
  }

  @Test
  void groupHandlesRareKeysInParallel() {
    List<Long> expected = new ArrayList<>();
    for (int order = 0; order < 3; order++) {
      expected.add(publish(MINE + order, 10));
      publishOthers(1_100);
    }
    TopicHandler hanging =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<?> accept(TopicMessage message) {
            received.add(message.sequence());
            return new CompletableFuture<>();
          }
        };

    GroupOptions options = GroupOptions.DEFAULT.from(new Start.Oldest()).keyPrefix(MINE);
    get(topics.join(TOPIC, NAME, hanging, options));
    ring.run(Duration.ofMillis(500));

    assertThat(received).isEqualTo(expected);
  }

  @Test
  void groupDrainsMoreMatchesThanItsWindowHolds() {
    // The splits of a young ring would move the group, which then repeats some messages.
    ring.run(MOMENT);
    consume(Kind.GROUP, MINE, new Start.Now());
    IntStream.range(0, 6_000)
        .mapToObj(i ->
            topics.publish(
                TOPIC, new byte[1], Headers.orderingKey(i % 2 == 0 ? MINE + i % 50 : "x")))
        .toList()
        .forEach(this::get);
    ring.run(MINUTE);

    assertThat(received.stream().sorted().toList())
        .isEqualTo(LongStream.range(0, 3_000).map(i -> 2 * i + 1).boxed().toList());
  }

  @Test
  void rejectsPrefixesAndKeysThatCannotWork() {
    String tooLong = "é".repeat(257);

    assertThatThrownBy(() -> SubscribeOptions.DEFAULT.keyPrefix(tooLong))
        .hasMessageContaining("512");
    assertThatThrownBy(() -> GroupOptions.DEFAULT.keyPrefix("a\n")).hasMessageContaining("control");
    assertThatThrownBy(() -> Headers.orderingKey(tooLong)).hasMessageContaining("512");
    assertThatThrownBy(() -> Headers.orderingKey("")).hasMessageContaining("1 to 512");
  }
}
