package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Failure;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.Commit;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Durable subscriptions keep their offset, whichever nodes die, and have one holder. */
class DurableTest {
  private static final SubscribeOptions DURABLE = SubscribeOptions.DEFAULT.durable("mine");

  private static List<Long> numbers(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  private static void publish(Cluster cluster, int count) {
    for (int i = 0; i < count; i++) {
      cluster.nodes.get(0).publish(TOPIC, "text");
    }
    cluster.run(0.5);
  }

  @Test
  void returningSubscriberResumesAtSavedOffset() {
    Cluster cluster = Cluster.fixed(1, 5);
    Taker first = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    publish(cluster, 10);
    first.cancel();
    publish(cluster, 10);
    Taker second = cluster.nodes.get(3).subscribe(DURABLE).confirmed();
    publish(cluster, 10);
    cluster.run(2);
    assertThat(first.sequences).isEqualTo(numbers(1, 10));
    assertThat(second.sequences).isEqualTo(numbers(11, 30));
    assertThat(first.ends).isEmpty();
  }

  @Test
  void aGapIsReportedAgainUntilTheMessageAfterItIsAcknowledged() {
    Cluster cluster = Cluster.fixed(3, 5);
    Taker first = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    first.cancel();
    publish(cluster, 10);
    cluster.ledgers.trim(Id.ofKey(TOPIC), 8);

    List<List<MissedMessages>> notices = new ArrayList<>();

    for (int acknowledged : List.of(0, 1, 0)) {
      Taker next = cluster.nodes.get(2).subscribe(DURABLE).holding().confirmed();
      cluster.run(2);
      next.done(acknowledged);
      next.cancel();
      cluster.run(2);
      notices.add(next.missed);
    }

    List<MissedMessages> gap = List.of(new MissedMessages(TOPIC, 1, 7));
    assertThat(notices).containsExactly(gap, gap, List.of());
  }

  @Test
  void redeliversUnfinishedMessagesAfterResubscribe() {
    Cluster cluster = Cluster.fixed(2, 5);
    Taker first = cluster.nodes.get(1).subscribe(DURABLE).confirmed().holding();
    publish(cluster, 10);
    first.done(4);
    first.cancel();
    cluster.run(1);
    Taker second = cluster.nodes.get(3).subscribe(DURABLE).confirmed();
    cluster.run(2);
    assertThat(second.sequences).isEqualTo(numbers(5, 10));
  }

  @Test
  void crashRedeliversOnlyMessagesSinceLastPeriodicCommit() {
    Cluster cluster = Cluster.fixed(3, 5);
    Node dying =
        cluster.nodes.stream()
            .filter(node -> node != cluster.rootOf(TOPIC))
            .findFirst()
            .orElseThrow();
    Node other = cluster.nodes.stream().filter(node -> node != dying).findFirst().orElseThrow();
    Taker first = dying.subscribe(DURABLE).confirmed();
    for (int i = 0; i < 300; i++) {
      other.publish(TOPIC, "text");
    }
    cluster.run(3);
    other.publish(TOPIC, "text");
    cluster.run(0.2);
    assertThat(first.sequences).isEqualTo(numbers(1, 301));
    cluster.simulation.vanish(dying.peer.id());
    Taker second = other.subscribe(DURABLE).confirmed();
    cluster.run(2);
    assertThat(second.sequences).containsExactly(301L);
  }

  @Test
  void commitsOffsetEvery256Messages() {
    Cluster cluster = Cluster.fixed(9, 5);
    Node root = cluster.rootOf(TOPIC);
    Node dying = cluster.nodes.stream().filter(node -> node != root).findFirst().orElseThrow();
    Taker first = dying.subscribe(DURABLE).confirmed();
    for (int i = 0; i < 300; i++) {
      root.publish(TOPIC, "text");
    }
    cluster.run(0.4);
    assertThat(first.sequences).isEqualTo(numbers(1, 300));
    cluster.simulation.vanish(dying.peer.id());
    Taker second = root.subscribe(DURABLE).confirmed();
    cluster.run(2);
    assertThat(second.sequences).isEqualTo(numbers(257, 300));
  }

  @Test
  void crashRightAfterSubscribingLosesNoMessage() {
    Cluster cluster = Cluster.fixed(4, 5);
    publish(cluster, 3);
    Node dying =
        cluster.nodes.stream()
            .filter(node -> node != cluster.rootOf(TOPIC))
            .findFirst()
            .orElseThrow();
    Node other = cluster.nodes.stream().filter(node -> node != dying).findFirst().orElseThrow();
    Taker first = dying.subscribe(DURABLE).confirmed();
    cluster.simulation.vanish(dying.peer.id());
    other.publish(TOPIC, "text");
    cluster.run(1);
    Taker second = other.subscribe(DURABLE).confirmed();
    cluster.run(2);
    assertThat(first.sequences).isEmpty();
    assertThat(second.sequences).isEqualTo(numbers(4, 4));
  }

  @Test
  void newSubscriberWithSameNameEndsPreviousSubscription() {
    Cluster cluster = Cluster.fixed(5, 5);
    List<Taker> acceptors = new ArrayList<>();
    for (int node : List.of(1, 1, 2, 2, 1)) {
      acceptors.add(cluster.nodes.get(node).subscribe(DURABLE).confirmed());
      publish(cluster, 5);
      cluster.run(2);
    }
    for (int i = 0; i < acceptors.size(); i++) {
      assertThat(acceptors.get(i).sequences).isEqualTo(numbers(5L * i + 1, 5L * i + 5));
      assertThat(acceptors.get(i).ends)
          .extracting(Failure::kind)
          .isEqualTo(i == acceptors.size() - 1 ? List.of() : List.of(Failure.Kind.REFUSED));
    }
    assertThat(cluster.nodes.get(1).topics.stats().subscribers()).isEqualTo(1);
  }

  @Test
  void supersededSubscriberEndsEvenWithoutNotification() {
    for (boolean isBusy : List.of(true, false)) {
      Cluster cluster = Cluster.fixed(6, 5);
      Node leader =
          cluster.ownerOf(ConsumerMessage.collection(new IndexEntry(Kind.DURABLE, TOPIC, "mine")));
      List<Node> others = cluster.nodes.stream().filter(node -> node != leader).toList();
      Node one = others.get(1);
      Node two = others.get(2);
      Taker first = one.subscribe(DURABLE).confirmed();
      cluster.simulation.network().cut(leader.peer.id(), one.peer.id());
      Taker second = two.subscribe(DURABLE).confirmed();
      cluster.run(1);
      assertThat(first.ends).isEmpty();
      cluster.simulation.network().heal();
      if (isBusy) {
        publish(cluster, 5);
        cluster.run(20);
      } else {
        cluster.run(40);
      }
      assertThat(first.ends).hasSize(1);
      publish(cluster, 5);
      cluster.run(20);
      assertThat(second.sequences).isEqualTo(numbers(1, isBusy ? 10 : 5));
      assertThat(second.ends).isEmpty();
    }
  }

  @Test
  void aSubscriberWhoseTakeoverIsUnansweredCarriesOnForTheOneThatItHasEnded() {
    Cluster cluster = Cluster.fixed(10, 3);
    Taker first = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    cluster.collections.losesResponseTo = Commit.class::isInstance;
    Taker second = cluster.nodes.get(2).subscribe(DURABLE);
    cluster.run(1);
    assertThat(first.ends).hasSize(1);
    publish(cluster, 3);

    second.confirmed();
    cluster.collections.losesResponseTo = request -> false;
    cluster.run(15);
    assertThat(second.sequences).isEqualTo(numbers(1, 3));
    assertThat(second.ends).isEmpty();

    Taker third = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    publish(cluster, 1);
    assertThat(third.sequences).containsExactly(4L);
    assertThat(second.ends).hasSize(1);
  }

  @Test
  void anAssumedTakeoverThatHadNoEffectIsRepeated() {
    Cluster cluster = Cluster.fixed(11, 3);
    Taker first = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    cluster.collections.losesResponseTo = Commit.class::isInstance;
    cluster.collections.refusals = 1;
    Taker second = cluster.nodes.get(2).subscribe(DURABLE).confirmed();
    cluster.run(15);
    assertThat(first.ends).isEmpty();

    cluster.collections.losesResponseTo = request -> false;
    cluster.collections.refusals = 0;
    cluster.run(15);
    assertThat(first.ends).hasSize(1);
    assertThat(second.ends).isEmpty();
  }

  @Test
  void anUnansweredCreationTimesOut() {
    Cluster cluster = Cluster.fixed(12, 3);
    cluster.collections.losesResponseTo = Commit.class::isInstance;
    Taker first = cluster.nodes.get(1).subscribe(DURABLE);
    cluster.run(11);

    assertThat(first.refusal()).isEqualTo(Failure.Kind.TIMEOUT);
  }

  @Test
  void aSubscriberThatLosesTheRaceToCreateASubscriptionResumesAtItsOffset() {
    Cluster cluster = Cluster.fixed(13, 3);
    publish(cluster, 10);
    cluster.ledgers.unreadable(1);
    Taker slow = cluster.nodes.get(1).subscribe(DURABLE.from(new Start.After(8)));
    cluster.run(2);

    Node winner = cluster.nodes.get(2);
    Commit creation =
        new Commit(
            TOPIC, "mine", winner.peer, 1, ConsumerMessage.NOBODY, 2, 0, Optional.empty(), "");
    assertThat(
            winner.call(ConsumerMessage.collection(creation.consumer()), creation).value().holder())
        .isEqualTo(1);
    cluster.ledgers.unreadable(0);
    slow.confirmed();
    cluster.run(1);

    assertThat(slow.sequences).isEqualTo(numbers(3, 10));
  }

  @Test
  void deletedSubscriptionEndsAndRestartsAtLatest() {
    Cluster cluster = Cluster.fixed(7, 5);
    Taker first = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    publish(cluster, 5);
    cluster.run(2);
    boolean none = delete(cluster, "another");
    boolean mine = delete(cluster, "mine");
    cluster.run(2);
    assertThat(none).isFalse();
    assertThat(mine).isTrue();
    assertThat(first.ends).hasSize(1);
    publish(cluster, 5);
    boolean again = delete(cluster, "mine");
    Taker anew = cluster.nodes.get(3).subscribe(DURABLE).confirmed();
    publish(cluster, 5);
    cluster.run(2);
    assertThat(again).isFalse();
    assertThat(anew.sequences).isEqualTo(numbers(11, 15));
    anew.cancel();
    cluster.run(1);
    publish(cluster, 1);
    Taker last = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    cluster.run(1);
    assertThat(last.sequences).as("and it keeps its place as before").isEqualTo(numbers(16, 16));
  }

  private static boolean delete(Cluster cluster, String name) {
    IndexEntry consumer = new IndexEntry(Kind.DURABLE, TOPIC, name);
    return cluster
        .nodes
        .get(2)
        .call(
            ConsumerMessage.collection(consumer),
            new ConsumerMessage.DeleteConsumer(consumer, false))
        .value()
        .existed();
  }

  @Test
  void subscriberCanOverrideSavedOffset() {
    Cluster cluster = Cluster.fixed(8, 5);
    Taker first = cluster.nodes.get(1).subscribe(DURABLE).confirmed();
    publish(cluster, 10);
    first.cancel();
    cluster.run(1);
    SubscribeOptions given = DURABLE.from(new Start.After(2));
    Taker second = cluster.nodes.get(1).subscribe(given).confirmed();
    SubscribeOptions resuming = DURABLE.from(new Start.Resume(7));
    Taker third = cluster.nodes.get(1).subscribe(resuming).confirmed();
    cluster.run(1);
    assertThat(second.sequences).isEmpty();
    assertThat(third.sequences).isEqualTo(numbers(8, 10));
  }

  /** Wherever it is taken and whatever dies, nothing is skipped. */
  @Test
  @Tag("integration")
  void noMessageIsLostWhenSubscriptionMovesBetweenNodes() {
    for (long seed = 1; seed <= 15; seed++) {
      Cluster cluster = Cluster.real(seed, 10);
      SplittableRandom random = new SplittableRandom(seed);
      cluster.ledgers.unreadable(0.1);
      List<Taker> acceptors = new ArrayList<>();
      acceptors.add(cluster.live().get(0).subscribe(DURABLE).confirmed());
      int published = 0;
      for (int round = 0; round < 25; round++) {
        List<Node> live = cluster.live();
        Node some = live.get(random.nextInt(live.size()));
        if (random.nextInt(3) == 0) {
          acceptors.add(some.subscribe(DURABLE));
        } else if (random.nextInt(4) == 0 && live.size() > 5) {
          cluster.simulation.kill(some.peer.id());
        } else if (random.nextInt(3) == 0) {
          acceptors.getLast().holding();
        }
        for (int i = random.nextInt(20); i > 0; i--) {
          cluster.live().get(0).publish(TOPIC, "text");
          published++;
        }
        cluster.run(0.2 + random.nextInt(3));
      }
      acceptors.forEach(Taker::release);
      // Each acceptor that still waits takes it, or has given up.
      cluster.run(15);
      acceptors.add(cluster.live().get(0).subscribe(DURABLE).confirmed());
      cluster.run(30);
      TreeSet<Long> all = new TreeSet<>();
      acceptors.forEach(acceptor -> all.addAll(acceptor.sequences));
      assertThat(all).as(cluster.toString()).hasSize((int) (long) all.last());
      assertThat(all.last()).isGreaterThan(published / 2);
      assertThat(acceptors.getLast().ends).isEmpty();
    }
  }
}
