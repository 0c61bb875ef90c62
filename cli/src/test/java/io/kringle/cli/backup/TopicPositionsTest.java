package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleTopics;
import io.kringle.RecoveryConsent;
import io.kringle.SubscribeOptions;
import io.kringle.TopicMessage;
import io.kringle.TopicStatus;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Consumers whose positions are ahead of their topic after a restore or a recovery. */
final class TopicPositionsTest {
  private static final Duration WHILE = Duration.ofSeconds(15);
  private static final SubscribeOptions DURABLE = SubscribeOptions.DEFAULT.durable("reader");

  /** Enough topics that some lie in another arc than their consumers' positions. */
  private static final List<String> TOPICS = texts("topic", 8);

  private final List<SimulatedRing<Kringle>> rings = new ArrayList<>();

  private SimulatedRing<Kringle> ring() {
    SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(3).seed(rings.size() + 1).inlineHandlers().start();
    rings.add(ring);
    ring.run(WHILE);
    return ring;
  }

  @AfterEach
  void checkInvariants() {
    rings.forEach(SimulatedRing::close);
  }

  private static List<String> texts(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private static void publish(SimulatedRing<Kringle> ring, int node, List<String> texts) {
    KringleTopics topics = ring.node(node).topics();
    TOPICS.stream()
        .flatMap(topic -> texts.stream().map(text -> topics.publish(topic, text)))
        .toList()
        .forEach(KringleFuture::await);
    ring.run(WHILE);
  }

  /** A consumer group and a durable subscription of each topic. */
  private static final class Consumers {
    final List<TopicMessage> ofGroups = new CopyOnWriteArrayList<>();
    final List<TopicMessage> ofDurables = new CopyOnWriteArrayList<>();

    Consumers(Kringle node) {
      for (String topic : TOPICS) {
        node.topics().join(topic, "group", ofGroups::add, GroupOptions.DEFAULT).await();
        node.topics().subscribe(topic, ofDurables::add, DURABLE).await();
      }
    }

    void assertReceivedOnce(List<String> texts) {
      for (String topic : TOPICS) {
        assertThat(newTexts(ofGroups, topic)).as(topic).containsExactlyInAnyOrderElementsOf(texts);
        assertThat(newTexts(ofDurables, topic)).as(topic).isEqualTo(texts);
      }
    }
  }

  private static List<String> newTexts(List<TopicMessage> messages, String topic) {
    return messages.stream()
        .filter(message -> message.topic().equals(topic) && message.text().startsWith("new"))
        .map(TopicMessage::text)
        .toList();
  }

  /** Restores a backup whose first two arcs were copied after {@code early} of 18 messages. */
  private SimulatedRing<Kringle> restoreSkewed(int early) throws IOException {
    SimulatedRing<Kringle> original = ring();
    var _ = new Consumers(original.node(1));
    publish(original, 0, texts("old", early));
    SimulatedEndpoint endpoint = new SimulatedEndpoint(original);
    AtomicInteger sections = new AtomicInteger();
    endpoint.afterRead =
        page -> {
          if (page.last() && sections.incrementAndGet() == 2) {
            publish(original, 0, texts("late", 18 - early));
          }
        };
    SimulatedRing<Kringle> restored = ring();
    new SimulatedEndpoint(restored).restore(endpoint.backup());
    return restored;
  }

  @ParameterizedTest
  @CsvSource({"7, 0", "7, 10", "7, 25", "0, 25"})
  @Tag("long")
  void consumersReceiveEveryMessageThatIsPublishedAfterARestore(int early, int beforeTheyReturn)
      throws IOException {
    SimulatedRing<Kringle> restored = restoreSkewed(early);
    List<String> texts = texts("new", 30);
    publish(restored, 0, texts.subList(0, beforeTheyReturn));
    List<TopicStatus> waiting = describe(restored);

    Consumers consumers = new Consumers(restored.node(2));
    publish(restored, 0, texts.subList(beforeTheyReturn, texts.size()));

    consumers.assertReceivedOnce(texts);
    assertThat(waiting).anyMatch(topic -> topic.lastSequence() == early + beforeTheyReturn);
    assertThat(lags(waiting)).hasSize(2 * TOPICS.size()).allMatch(lag -> lag >= beforeTheyReturn);
    assertThat(lags(describe(restored))).containsOnly(0L);

    SimulatedRing<Kringle> third = ring();
    new SimulatedEndpoint(third).restore(new SimulatedEndpoint(restored).backup());
    Consumers again = new Consumers(third.node(0));
    third.run(WHILE);
    again.assertReceivedOnce(List.of());
  }

  private static List<TopicStatus> describe(SimulatedRing<Kringle> ring) {
    KringleTopics topics = ring.node(0).topics();
    return TOPICS.stream().map(topic -> topics.describe(topic).await().orElseThrow()).toList();
  }

  private static List<Long> lags(List<TopicStatus> topics) {
    List<Long> lags = new ArrayList<>();
    for (TopicStatus topic : topics) {
      topic.groups().forEach(group -> lags.add(group.lag()));
      topic.durables().forEach(durable -> lags.add(durable.lag()));
    }
    return lags;
  }

  @Test
  @Tag("integration")
  void aStartBeyondTheEndOfARestoredTopicMeansTheFirstMessageAfterTheRestore() throws IOException {
    SimulatedRing<Kringle> restored = restoreSkewed(7);
    publish(restored, 0, texts("new", 3));
    List<TopicMessage> received = new CopyOnWriteArrayList<>();
    SubscribeOptions from = SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.After(25));

    TOPICS.forEach(
        topic -> restored.node(1).topics().subscribe(topic, received::add, from).await());
    restored.run(WHILE);

    TOPICS.forEach(topic -> assertThat(newTexts(received, topic)).isEqualTo(texts("new", 3)));
  }

  @Test
  @Tag("long")
  void runningConsumersReceiveTheMessagesThatReuseNumbersAfterARecovery() {
    SimulatedRing<Kringle> ring = ring();
    Consumers consumers = new Consumers(ring.node(ring.addClient()));
    publish(ring, 0, texts("old", 7));
    ring.crash(0);
    ring.run(WHILE);
    publish(ring, 1, texts("lost", 11));
    ring.crashAndLoseDisk(1);
    ring.crashAndLoseDisk(2);
    ring.restart(0);
    ring.run(Duration.ofMinutes(1));

    Kringle survivor = ring.node(0);
    for (var arc : survivor.describe().await().arcs()) {
      assertThat(survivor.recover(arc.number(), RecoveryConsent.LOSE_WRITES).await().recovered())
          .isTrue();
    }
    ring.run(WHILE);
    publish(ring, 0, texts("new", 15));
    ring.run(Duration.ofMinutes(1));

    consumers.assertReceivedOnce(texts("new", 15));
  }
}
