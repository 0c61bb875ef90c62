package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.Rejection;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.pubsub.protocol.Cluster.Worker;
import io.kringle.ring.Id;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that no member of a group can handle: others go on, and they become dead letters. */
class DeadLetterTest {
  private static final String GROUP = "bakers";
  private static final GroupName NAME = new GroupName(TOPIC, GROUP);
  private static final GroupOptions OPTIONS = GroupOptions.DEFAULT.maxAttempts(5);

  private final List<Worker> workers = new ArrayList<>();

  private void join(Cluster cluster, GroupOptions options, LongPredicate isPoison, int... nodes) {
    for (int node : nodes) {
      Worker worker = cluster.nodes.get(node).join(TOPIC, GROUP, options);
      worker.work =
          handled ->
              handled.accept(!isPoison.test(worker.sequences.get(worker.sequences.size() - 1)));
      workers.add(worker);
    }
    cluster.simulation.runUntil(
        () -> workers.stream().allMatch(Worker::hasJoined), Duration.ofSeconds(10));
  }

  private static void publish(Cluster cluster, int count) {
    for (int i = 0; i < count; i++) {
      cluster.nodes.get(0).publish(TOPIC, "message " + (i + 1));
      if (i % 50 == 0) {
        cluster.run(0.02);
      }
    }
    cluster.run(1);
  }

  @Test
  void memberThatReportsLosesNoAttemptsWhileTheRingRemembersItsFailure() {
    Cluster cluster = Cluster.fixed(1, 6);
    cluster.presumedDead.add(cluster.nodes.get(1).peer.id());
    join(cluster, OPTIONS.retryDelay(Duration.ofMillis(20)), sequence -> false, 1);
    List<Consumer<Boolean>> begun = new ArrayList<>();
    workers.get(0).work = begun::add;
    publish(cluster, 1);

    cluster.run(20);
    cluster.presumedDead.clear();
    begun.get(0).accept(false);
    cluster.run(10);

    assertThat(deadLetters(cluster)).isEmpty();
    assertThat(workers.get(0).deliveries).containsExactly(1, 2);
  }

  private List<Long> handled(LongPredicate isPoison) {
    return workers.stream()
        .flatMap(worker -> worker.sequences.stream())
        .filter(sequence -> !isPoison.test(sequence))
        .sorted()
        .toList();
  }

  private List<Integer> deliveriesOf(long sequence) {
    List<Integer> deliveries = new ArrayList<>();
    for (Worker worker : workers) {
      for (int i = 0; i < worker.sequences.size(); i++) {
        if (worker.sequences.get(i) == sequence) {
          deliveries.add(worker.deliveries.get(i));
        }
      }
    }
    deliveries.sort(null);
    return deliveries;
  }

  private static List<String> deadLetters(Cluster cluster) {
    return cluster.ledgers.payloads(Id.ofKey(NAME.deadLetters())).stream()
        .map(stored -> Bytes.of(Envelope.open(stored).payload()).toUtf8())
        .toList();
  }

  private static List<Long> upToBut(long last, LongPredicate isPoison) {
    return LongStream.rangeClosed(1, last).filter(isPoison.negate()).boxed().toList();
  }

  @Test
  @Tag("integration")
  void poisonMessageIsDeadLetteredWithoutBlockingOthers() {
    Cluster cluster = Cluster.fixed(1, 6);
    LongPredicate isPoison = sequence -> sequence == 7;
    join(cluster, GroupOptions.DEFAULT.concurrency(200), isPoison, 1, 3);
    publish(cluster, 3_000);
    cluster.run(15);
    assertThat(handled(isPoison)).as("others do not wait").isEqualTo(upToBut(3_000, isPoison));
    assertThat(deadLetters(cluster)).isEmpty();
    cluster.run(600);
    assertThat(deliveriesOf(7)).isEqualTo(IntStream.rangeClosed(1, 16).boxed().toList());
    assertThat(deadLetters(cluster)).containsExactly("message 7");
    assertThat(handled(isPoison)).isEqualTo(upToBut(3_000, isPoison));
  }

  /** It is handed over again before the report that gave it back the first time is answered. */
  @Test
  void repeatedFailureIsRetriedWithoutWaitingForAckTimeout() {
    GroupOptions hasty = OPTIONS.maxAttempts(9).retryDelay(Duration.ofMillis(1));
    for (long seed = 1; seed <= TestSize.of(2, 8); seed++) {
      workers.clear();
      Cluster cluster = Cluster.fixed(seed, 6);
      join(cluster, hasty, sequence -> sequence == 1, 1, 3);
      publish(cluster, 1);
      cluster.run(hasty.ackTimeout().toSeconds() / 2.0);
      assertThat(deliveriesOf(1)).isEqualTo(IntStream.rangeClosed(1, 9).boxed().toList());
      assertThat(deadLetters(cluster)).as("seed %d", seed).containsExactly("message 1");
    }
  }

  @Test
  @Tag("integration")
  void losesNoMessageWhenFailuresExceedRetryListLimit() {
    Cluster cluster = Cluster.fixed(2, 6);
    LongPredicate isPoison = sequence -> sequence % 2 == 0;
    join(cluster, OPTIONS.maxAttempts(3).concurrency(1_000), isPoison, 1, 3);
    publish(cluster, 3 * CommittedOffset.MAX_ASIDE);
    cluster.run(120);
    assertThat(handled(isPoison)).isEqualTo(upToBut(3 * CommittedOffset.MAX_ASIDE, isPoison));
    assertThat(deadLetters(cluster))
        .hasSize(3 * CommittedOffset.MAX_ASIDE / 2)
        .doesNotHaveDuplicates();
  }

  @Test
  void unacknowledgedMessagesGoToAnotherMemberNotToDeadLetters() {
    Cluster cluster = Cluster.fixed(3, 8);
    join(cluster, OPTIONS.ackTimeout(Duration.ofSeconds(2)), sequence -> false, 1, 3);
    workers.get(0).work = handled -> {};
    publish(cluster, 10);
    cluster.run(30);
    assertThat(new TreeSet<>(workers.get(1).sequences)).hasSize(10);
    assertThat(workers.get(1).deliveries).contains(2);
    assertThat(deadLetters(cluster)).isEmpty();
  }

  @Test
  void messageThatNoMemberAcknowledgesIsDeadLettered() {
    Cluster cluster = Cluster.fixed(5, 8);
    GroupOptions options = OPTIONS.maxAttempts(4).ackTimeout(Duration.ofSeconds(2));
    join(cluster, options, sequence -> false, 1, 3, 5);
    workers.forEach(worker -> worker.work = handled -> {});
    publish(cluster, 1);
    cluster.run(60);
    assertThat(deadLetters(cluster)).containsExactly("message 1");
  }

  @Test
  void memberLeavingDoesNotCountAsFailedAttempt() {
    Cluster cluster = Cluster.fixed(4, 8);
    join(cluster, OPTIONS.maxAttempts(1), sequence -> false, 1);
    workers.get(0).work = handled -> {};
    publish(cluster, 3);
    workers.get(0).joined.value().leave(() -> {});
    cluster.run(1);
    join(cluster, OPTIONS.maxAttempts(1), sequence -> false, 3);
    cluster.run(10);
    assertThat(workers.get(1).sequences).containsExactly(1L, 2L, 3L);
    assertThat(workers.get(1).deliveries).containsOnly(1);
    assertThat(deadLetters(cluster)).isEmpty();
  }

  @Test
  void aDeliveryThatMeetsALeavingMemberFailsNoMessage() {
    Cluster cluster = Cluster.fixed(4, 8);
    int local = cluster.nodes.indexOf(dispatcher(cluster));
    join(cluster, OPTIONS.maxAttempts(1).concurrency(3), sequence -> false, local);
    List<Consumer<Boolean>> held = new ArrayList<>();
    workers.get(0).work = held::add;
    publish(cluster, 4);
    cluster.run(0.5);
    // The acknowledgement makes room for message 4, and its report delays that of the leaving.
    held.get(0).accept(true);
    cluster.run(0.0005);
    workers.get(0).joined.value().leave(() -> {});
    cluster.run(1);
    join(cluster, OPTIONS.maxAttempts(1), sequence -> false, 3);
    cluster.run(10);
    assertThat(workers.get(1).sequences).containsExactly(2L, 3L, 4L);
    assertThat(deadLetters(cluster)).isEmpty();
  }

  @Test
  void messagesAndAttemptCountsSurviveDispatcherCrash() {
    for (long seed = 1; seed <= TestSize.of(2, 8); seed++) {
      workers.clear();
      Cluster cluster = Cluster.real(seed, 10);
      LongPredicate isPoison = sequence -> sequence == 3 || sequence == 5;
      Node dispatcher = dispatcher(cluster);
      int[] nodes =
          IntStream.range(0, 10).filter(i -> cluster.nodes.get(i) != dispatcher).limit(2).toArray();
      join(cluster, OPTIONS, isPoison, nodes);
      for (int i = 0; i < 20; i++) {
        cluster.nodes.get(nodes[0]).publish(TOPIC, "message " + (i + 1));
        cluster.run(0.1);
      }
      cluster.run((double) seed);
      cluster.simulation.kill(dispatcher.peer.id());
      cluster.run(120);
      assertThat(new TreeSet<>(handled(isPoison)))
          .as(cluster.toString())
          .containsExactlyElementsOf(upToBut(20, isPoison));
      assertThat(new TreeSet<>(deadLetters(cluster)))
          .as(cluster.toString())
          .containsExactly("message 3", "message 5");
      assertThat(deliveriesOf(3).size()).as("tries").isBetween(5, 7);
    }
  }

  /** The crash comes before the report arrives, before its commit, or before the dead letter. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 5, 10, 20, 50, 100})
  void finalFailureIsNotRetriedAfterDispatcherCrash(int crashAfterMillis) {
    Cluster cluster = Cluster.real(1, 5);
    Node dispatcher = dispatcher(cluster);
    join(cluster, OPTIONS, sequence -> true, cluster.nodes.get(0) == dispatcher ? 1 : 0);
    List<Consumer<Boolean>> held = new ArrayList<>();
    workers.get(0).work = held::add;
    workers.get(0).failure = new Rejection(Rejection.Kind.FINAL, "malformed");
    publish(cluster, 1);

    held.get(0).accept(false);
    cluster.run(crashAfterMillis / 1_000.0);
    cluster.simulation.kill(dispatcher.peer.id());
    cluster.run(30);

    assertThat(deliveriesOf(1)).containsExactly(1);
    assertThat(deadLetters(cluster)).containsOnly("message 1");
  }

  private static Node dispatcher(Cluster cluster) {
    Id ledger = NAME.id();
    Node best = cluster.live().get(0);
    for (Node node : cluster.live()) {
      best = ledger.isCloserTo(node.peer.id(), best.peer.id()) ? node : best;
    }
    return best;
  }

  @Test
  void deadLetterTopicNamesAreUniquePerGroup() {
    List<String> names =
        List.of(
            new GroupName("a/b", "c").deadLetters(),
            new GroupName("b", "c/a").deadLetters(),
            new GroupName("b", "c%2Fa").deadLetters(),
            new GroupName("a", "b").deadLetters(),
            new GroupName("t".repeat(1_024), "g").deadLetters(),
            new GroupName("t", "g".repeat(1_024)).deadLetters());
    assertThat(names).doesNotHaveDuplicates().allMatch(Names::isName);
    assertThat(names.get(0)).isEqualTo("dead-letters/c/a/b");
  }
}
