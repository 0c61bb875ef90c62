package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.ring.Id;
import io.kringle.testkit.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subscribers that begin in the past come to the present without gap or repetition. */
class CatchingUpTest {
  private static final SubscribeOptions OLDEST = SubscribeOptions.DEFAULT.from(new Start.Oldest());

  /** More than a node remembers. */
  private static final int MANY = 2 * TopicsConfig.DEFAULT.historyMessages();

  private static SubscribeOptions after(long sequence) {
    return SubscribeOptions.DEFAULT.from(new Start.After(sequence));
  }

  private static List<Long> numbers(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  private static void publish(Node node, int count) {
    for (int i = 0; i < count; i++) {
      node.publish(TOPIC, "text");
    }
  }

  @Test
  @Tag("integration")
  void subscriberFromOldestGetsStoredAndNewMessages() {
    for (long seed = 1; seed <= TestSize.of(5, 30); seed++) {
      Cluster cluster = Cluster.fixed(seed, 8, TopicsConfig.DEFAULT.withFanOut(2));
      cluster.simulation.network().lose(0.03);
      cluster.simulation.network().reorder(0.05);
      cluster.ledgers.unreadable(0.2);
      publish(cluster.nodes.get(0), MANY);
      cluster.run(1);
      List<Taker> acceptors = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        if (i % 10 == 0) {
          acceptors.add(cluster.nodes.get(i % 8).subscribe(OLDEST));
        }
        publish(cluster.nodes.get(i % 8), 3);
        cluster.run(0.02);
      }
      cluster.run(40);
      assertThat(acceptors)
          .as(cluster.toString())
          .allSatisfy(acceptor -> assertThat(acceptor.sequences).isEqualTo(numbers(1, MANY + 300)));
    }
  }

  @Test
  void subscriberGetsMessagesAfterGivenSequenceNumber() {
    Cluster cluster = Cluster.fixed(31, 5);
    publish(cluster.nodes.get(0), MANY);
    cluster.run(1);
    List<Taker> acceptors = new ArrayList<>();
    for (long number : List.of(0L, 1L, 300L, MANY - 1L)) {
      acceptors.add(cluster.nodes.get(1).subscribe(after(number)).confirmed());
    }
    publish(cluster.nodes.get(2), 10);
    cluster.run(5);
    assertThat(acceptors.get(0).sequences).isEqualTo(numbers(1, MANY + 10));
    assertThat(acceptors.get(1).sequences).isEqualTo(numbers(2, MANY + 10));
    assertThat(acceptors.get(2).sequences).isEqualTo(numbers(301, MANY + 10));
    assertThat(acceptors.get(3).sequences).isEqualTo(numbers(MANY, MANY + 10));
  }

  @Test
  void subscriberWithFutureSequenceNumberStartsAtLatest() {
    Cluster cluster = Cluster.fixed(32, 5);
    publish(cluster.nodes.get(0), 10);
    cluster.run(1);
    Taker latest = cluster.nodes.get(1).subscribe(after(10)).confirmed();
    Taker future = cluster.nodes.get(2).subscribe(after(1_000)).confirmed();
    publish(cluster.nodes.get(3), 5);
    cluster.run(5);
    assertThat(List.of(latest, future))
        .allSatisfy(acceptor -> assertThat(acceptor.sequences).isEqualTo(numbers(11, 15)));
  }

  @Test
  void reportsTrimmedMessagesAsMissed() {
    Cluster cluster = Cluster.fixed(33, 5);
    publish(cluster.nodes.get(0), 200);
    cluster.run(1);
    cluster.ledgers.trim(Id.ofKey(TOPIC), 101);
    Taker number = cluster.nodes.get(1).subscribe(after(20)).confirmed();
    Taker oldest = cluster.nodes.get(2).subscribe(OLDEST).confirmed();
    Taker almost = cluster.nodes.get(3).subscribe(after(99)).confirmed();
    cluster.run(5);
    assertThat(almost.missed).containsExactly(new MissedMessages(TOPIC, 100, 1));
    assertThat(number.missed).containsExactly(new MissedMessages(TOPIC, 21, 80));
    assertThat(oldest.missed).isEmpty();
    assertThat(List.of(number, oldest, almost))
        .allSatisfy(acceptor -> assertThat(acceptor.sequences).isEqualTo(numbers(101, 200)));
    assertThat(cluster.nodes.get(1).topics.counters().skipped).isEqualTo(80);
  }

  @Test
  void reportsTrimmedMessagesEvenIfNoMessageFollows() {
    Cluster cluster = Cluster.fixed(34, 5);
    publish(cluster.nodes.get(0), 200);
    cluster.run(1);
    cluster.ledgers.trim(Id.ofKey(TOPIC), 201);
    Taker acceptor = cluster.nodes.get(1).subscribe(after(150)).confirmed();
    cluster.run(5);
    assertThat(acceptor.missed).containsExactly(new MissedMessages(TOPIC, 151, 50));
    publish(cluster.nodes.get(0), 1);
    cluster.run(5);
    assertThat(acceptor.sequences).containsExactly(201L);
  }

  @Test
  void partitionedSubscriberIsToldOfTrimmedMessagesAfterHealing() {
    Cluster cluster = Cluster.fixed(38, 10);
    Node root = cluster.rootOf(TOPIC);
    Node away = cluster.nodes.stream().filter(node -> node != root).findFirst().orElseThrow();
    Taker acceptor = away.subscribe(SubscribeOptions.DEFAULT).confirmed();
    cluster.nodes.forEach(node -> cluster.simulation.network().cut(node.peer.id(), away.peer.id()));
    publish(root, MANY);
    cluster.run(1);
    cluster.ledgers.trim(Id.ofKey(TOPIC), MANY + 1);
    cluster.simulation.network().heal();
    cluster.run(20);
    assertThat(acceptor.sequences).isEmpty();
    assertThat(acceptor.missed).containsExactly(new MissedMessages(TOPIC, 1, MANY));
  }

  @Test
  void aNewRootLoadsWhatItHasMissedWhileMessagesArePublished() {
    Cluster cluster = Cluster.fixed(39, 3);
    Id ledger = Id.ofKey(TOPIC);
    List<Taker> acceptors =
        cluster.nodes.stream()
            .map(node -> node.subscribe(SubscribeOptions.DEFAULT).confirmed())
            .toList();
    cluster.ledgers.unsettled(true);
    cluster.run(2);
    for (int i = 0; i < MANY; i++) {
      cluster.ledgers.put(ledger, Bytes.utf8("missed"));
    }
    cluster.ledgers.evict(ledger);

    cluster.ledgers.unsettled(false);
    for (int i = 0; i < 100; i++) {
      publish(cluster.rootOf(TOPIC), 1);
      cluster.run(0.02);
    }
    cluster.run(5);

    assertThat(acceptors)
        .allSatisfy(acceptor -> assertThat(acceptor.sequences).isEqualTo(numbers(1, MANY + 100)));
    assertThat(cluster.ledgers.blockingReads()).isZero();
  }

  @Test
  void noSubscriberIsConfirmedBeforeTheLedgerWasRead() {
    Cluster cluster = Cluster.fixed(35, 5);
    publish(cluster.nodes.get(0), 10);
    cluster.run(1);
    cluster.ledgers.unreadable(1);
    Taker patient = cluster.nodes.get(1).subscribe(OLDEST);
    cluster.run(8);
    assertThat(patient.isConfirmed()).isFalse();
    Taker late = cluster.nodes.get(1).subscribe(OLDEST);
    cluster.ledgers.unreadable(0);
    patient.confirmed();
    late.confirmed();
    cluster.ledgers.unreadable(1);
    Taker refused = cluster.nodes.get(1).subscribe(OLDEST);
    cluster.run(11);
    assertThat(refused.refusal()).isEqualTo(Failure.Kind.TIMEOUT);
    assertThat(patient.sequences).isEqualTo(numbers(1, 10)).isEqualTo(late.sequences);
  }

  @Test
  void receivesMessagePublishedRightAfterConfirmation() {
    for (long seed = 1; seed <= TestSize.of(5, 20); seed++) {
      Cluster cluster = Cluster.fixed(seed, 10, TopicsConfig.DEFAULT.withFanOut(2));
      publish(cluster.nodes.get(0), 60);
      cluster.run(0.1);
      List<Taker> acceptors = new ArrayList<>();
      for (Node node : cluster.nodes) {
        Taker acceptor = node.subscribe(after(40)).confirmed();
        acceptors.add(acceptor);
        publish(node, 1);
      }
      cluster.run(5);
      assertThat(acceptors)
          .as(cluster.toString())
          .allSatisfy(acceptor -> assertThat(acceptor.sequences).isEqualTo(numbers(41, 70)));
    }
  }

  @Test
  void aSubscriberCancelledWhileItReadsReceivesNothingMore() {
    Cluster cluster = Cluster.fixed(36, 3);
    publish(cluster.nodes.get(0), MANY);
    cluster.run(1);
    Taker acceptor = cluster.nodes.get(1).subscribe(OLDEST).confirmed();
    cluster.simulation.runUntil(
        () -> acceptor.sequences.size() >= 50, java.time.Duration.ofSeconds(5));
    int before = acceptor.sequences.size();
    acceptor.cancel();
    cluster.run(5);
    assertThat(acceptor.sequences).hasSize(before).hasSizeLessThan(MANY);
    assertThat(cluster.nodes.get(1).topics.stats().subscribers()).isZero();
  }

  /**
   * Where the numbers of a ledger that lost its end come again, subscribers that had them get them
   * again.
   */
  @Test
  void subscriberGetsReusedSequenceNumbersAfterLedgerLosesTail() {
    Cluster cluster = Cluster.fixed(37, 1);
    Node alone = cluster.nodes.get(0);
    List<Long> sequences = new ArrayList<>();
    alone.topics.subscribe(TOPIC, event -> sequences.add(event.sequence()), result -> {});
    publish(alone, 10);
    cluster.run(1);
    cluster.ledgers.unsettled(true);
    cluster.run(2);
    cluster.ledgers.cutTo(Id.ofKey(TOPIC), 6);
    cluster.ledgers.unsettled(false);
    cluster.run(2);
    publish(alone, 3);
    cluster.run(2);
    assertThat(sequences).isEqualTo(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 7L, 8L, 9L));
  }
}
