package io.kringle.pubsub.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.Cluster.Listener;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.pubsub.protocol.Cluster.Outcome;
import io.kringle.pubsub.protocol.cursor.TopicLog;
import io.kringle.pubsub.protocol.support.CachedPayloads;
import io.kringle.pubsub.protocol.support.ChildSender;
import io.kringle.pubsub.protocol.support.MessageChunks;
import io.kringle.pubsub.protocol.support.MessageKeys;
import io.kringle.pubsub.protocol.support.PageFetcher;
import io.kringle.pubsub.protocol.support.StuckConsumers;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.pubsub.protocol.support.TopicsCounters;
import io.kringle.replication.LeaderMemory;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What happens at each bound: it is named, and nothing that is there already suffers. */
class BoundsTest {
  static final TopicsConfig TIGHT =
      new TopicsConfig(
          TopicsConfig.DEFAULT.fanOut(), TopicsConfig.DEFAULT.publishTimeout(), 2, 3, 2, 8, 4);

  private final Cluster cluster = Cluster.fixed(1, 1, TIGHT);
  private final Node node = cluster.nodes.get(0);

  private static Failure.Kind kind(Result<?> result) {
    return result.fold(ok -> null, Failure::kind);
  }

  @Test
  void refusesSubscriberBeyondLimitAndKeepsServingOthers() {
    List<Listener> listeners = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      listeners.add(node.subscribe("t"));
    }
    cluster.run(1);
    node.publish("t", "text");
    cluster.run(1);
    assertThat(kind(listeners.get(3).subscriptions.get(0))).isEqualTo(Failure.Kind.OVERLOADED);
    assertThat(listeners.get(3).texts).isEmpty();
    assertThat(listeners.subList(0, 3))
        .allSatisfy(listener -> assertThat(listener.texts).containsExactly("text"));
  }

  @Test
  void unsubscribingFreesSubscriberSlot() {
    List<Listener> listeners = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      listeners.add(node.subscribe("t"));
    }
    cluster.run(1);
    listeners.get(0).cancel(() -> {});
    assertThat(node.subscribe("t")).satisfies(fourth -> cluster.awaitConfirmed(List.of(fourth)));
  }

  @Test
  void refusesTopicBeyondLimitUntilAnotherIsDropped() {
    Listener kept = node.subscribe("kept");
    Listener gone = node.subscribe("gone");
    cluster.run(1);
    Listener refused = node.subscribe("refused");
    cluster.run(10);
    assertThat(kind(refused.subscriptions.get(0))).isEqualTo(Failure.Kind.OVERLOADED);
    gone.cancel(() -> {});
    cluster.run(5);
    Listener now = node.subscribe("refused");
    cluster.awaitConfirmed(List.of(kept, now));
  }

  @Test
  void topicsAreRefusedBeforeTheyFillASmallHeap() {
    Cluster small = Cluster.withHeap(1, 1, 200_000);
    List<Listener> listeners = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      listeners.add(small.nodes.get(0).subscribe("t" + i));
    }
    small.run(1);
    assertThat(listeners.get(0).subscriptions.get(0).isOk()).isTrue();
    assertThat(kind(listeners.get(19).subscriptions.get(0))).isEqualTo(Failure.Kind.OVERLOADED);
  }

  @Test
  void refusesAnycastBeyondLimitUntilAnotherCompletes() {
    Listener silent = node.subscribe("t");
    silent.decision = decide -> {};
    cluster.run(1);
    List<Outcome<Bytes>> outcomes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      outcomes.add(node.anycast("t", "text"));
    }
    cluster.run(0.1);
    assertThat(kind(outcomes.get(2).result)).isEqualTo(Failure.Kind.OVERLOADED);
    assertThat(outcomes.get(0).result).isNull();
    cluster.run(30);
    silent.decision = decide -> decide.accept(Result.ok(Bytes.utf8("done")));
    Outcome<Bytes> later = node.anycast("t", "text");
    cluster.run(1);
    assertThat(later.value()).isEqualTo(Bytes.utf8("done"));
  }

  /** Messages that came too early wait; of too many the latest go, which can be pulled again. */
  @Test
  void reorderBufferDropsNewestMessagesWhenFull() {
    List<Long> taken = new ArrayList<>();
    cluster.simulation.start(
        new Peer(Id.MAX, new Endpoint("other", 1), 1),
        world -> {
          LeaderMemory memory = new LeaderMemory(world);
          MessageChunks chunks =
              new MessageChunks(
                  new FakeLedgers(world, node.peer, cluster.ledgers),
                  world.random(),
                  TIGHT.publishTimeout());
          TopicsContext context =
              new TopicsContext(
                  world,
                  node.ring,
                  node.router,
                  new FakeLedgers(world, node.peer, cluster.ledgers),
                  node.services,
                  TIGHT,
                  new TopicsCounters(),
                  new PageFetcher(
                      world,
                      new FakeLedgers(world, node.peer, cluster.ledgers),
                      TIGHT.publishTimeout()),
                  chunks,
                  new MessageKeys(chunks),
                  new ChildSender(world),
                  new CachedPayloads(memory),
                  new StuckConsumers(world));
          TopicLog log = new TopicLog(context, message -> taken.add(message.sequence()));
          log.begin(0);
          for (long sequence = 2; sequence <= 20; sequence++) {
            log.offer(message(sequence));
            log.checkInvariants();
          }
          assertThat(taken).isEmpty();
          assertThat(log.hasGap()).isTrue();
          assertThat(memory.cachedBytes()).isEqualTo(4 * CachedPayloads.OVERHEAD_BYTES);
          log.offer(message(1));
          log.checkInvariants();
          return node;
        });
    assertThat(taken).containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  private static NumberedMessage message(long sequence) {
    return new NumberedMessage(sequence, Bytes.EMPTY, 0);
  }
}
