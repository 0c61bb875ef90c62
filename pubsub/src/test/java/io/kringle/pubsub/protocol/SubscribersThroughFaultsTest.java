package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.PublishResult;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.pubsub.protocol.Cluster.Outcome;
import io.kringle.ring.Id;
import io.kringle.testkit.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Subscribers that fall behind and catch up again and again, between pages of the ledger and what
 * comes live, while roots die, the ring is cut, and much is published: every subscriber that stays
 * gets every message once and in order.
 */
class SubscribersThroughFaultsTest {
  private static final int SEEDS = TestSize.of(4, 12);
  private static final int SIZE = 12;
  private static final int ROUNDS = 60;

  /** Most of what a slow subscriber misses it has to read from the ledger. */
  private static final TopicsConfig FORGETFUL = TopicsConfig.DEFAULT.withHistory(256);

  private final List<Taker> acceptors = new ArrayList<>();
  private final List<Node> hosts = new ArrayList<>();

  private void subscribe(Cluster cluster, SplittableRandom random) {
    List<Node> live = cluster.live();
    Node host = live.get(random.nextInt(live.size()));
    Start from = random.nextBoolean() ? new Start.Oldest() : new Start.After(0);
    acceptors.add(host.subscribe(SubscribeOptions.DEFAULT.buffer(8, 100_000).from(from)));
    hosts.add(host);
  }

  private void someAreSlow(SplittableRandom random) {
    for (Taker acceptor : acceptors) {
      int luck = random.nextInt(6);
      if (luck == 0) {
        acceptor.holding();
      } else if (luck == 1) {
        acceptor.release();
      } else {
        acceptor.done(random.nextInt(12));
      }
    }
  }

  private static void fault(Cluster cluster, int round, SplittableRandom random) {
    switch (round) {
      case 20 -> cluster.simulation.kill(cluster.rootOf(TOPIC).peer.id());
      case 30 -> {
        List<Id> ids = cluster.live().stream().map(node -> node.peer.id()).toList();
        int cut = 1 + random.nextInt(ids.size() - 1);
        cluster.simulation.network().partition(ids.subList(0, cut), ids.subList(cut, ids.size()));
      }
      case 40 -> cluster.simulation.network().heal();
      case 45 -> cluster.addReal();
      default -> {}
    }
  }

  private void run(long seed) {
    acceptors.clear();
    hosts.clear();
    Cluster cluster = Cluster.real(seed, SIZE, FORGETFUL);
    SplittableRandom random = new SplittableRandom(seed);
    cluster.ledgers.unreadable(0.1);
    List<Outcome<PublishResult>> published = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      fault(cluster, round, random);
      if (round % 5 == 0) {
        subscribe(cluster, random);
      }
      for (int i = random.nextInt(25); i > 0; i--) {
        published.add(
            cluster.live().get(random.nextInt(cluster.live().size())).publish(TOPIC, "text"));
      }
      someAreSlow(random);
      cluster.run(0.3);
    }
    acceptors.forEach(Taker::release);
    cluster.run(60);
    long last = published.stream().filter(each -> each.result != null).count();
    List<Long> all = LongStream.rangeClosed(1, last).boxed().toList();
    for (int i = 0; i < acceptors.size(); i++) {
      if (hosts.get(i).isUp() && acceptors.get(i).refusal() == null) {
        assertThat(acceptors.get(i).sequences).as("seed %d, acceptor %d", seed, i).isEqualTo(all);
      }
    }
    assertThat(last).isGreaterThan(2L * FORGETFUL.historyMessages());
  }

  @Test
  @Tag("integration")
  void survivingSubscriberGetsEveryMessageOnceInOrder() {
    LongStream.rangeClosed(1, SEEDS).forEach(this::run);
  }
}
