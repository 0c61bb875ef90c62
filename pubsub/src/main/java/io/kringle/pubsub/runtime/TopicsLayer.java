package io.kringle.pubsub.runtime;

import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicsStats;
import io.kringle.pubsub.messages.FilterMessage;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.protocol.Broadcasts;
import io.kringle.pubsub.protocol.Topics;
import io.kringle.pubsub.protocol.admin.TopicAdmin;
import io.kringle.pubsub.protocol.support.TopicsCounters;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;

/** Holds a node's topic and broadcast protocols; each node start creates a new instance. */
public record TopicsLayer(Topics topics, TopicAdmin admin, Broadcasts broadcasts) implements Layer {
  public static TopicOperations topics(ProtocolStack stack) {
    return stack.layer(TopicsLayer.class).topics;
  }

  static TopicAdmin admin(ProtocolStack stack) {
    return stack.layer(TopicsLayer.class).admin;
  }

  public static Broadcasts broadcasts(ProtocolStack stack) {
    return stack.layer(TopicsLayer.class).broadcasts;
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof TreeMessage ofTopic) {
      topics.received(from, ofTopic);
    } else if (message instanceof GroupMessage.Handled handled) {
      topics.handled(from, handled);
    } else if (message instanceof FilterMessage ofFilter) {
      topics.received(from, ofFilter);
    } else if (message instanceof RingWideMessage ringWide) {
      broadcasts.received(from, ringWide);
    }
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    topics.unreachable(peer);
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    TopicsStats stats = topics.stats();
    TopicsCounters counters = topics.counters();
    metrics
        .gauge("topics.topics", stats.topics())
        .gauge("topics.subscribers", stats.subscribers())
        .gauge("topics.children", stats.children())
        .gauge("topics.max.children", stats.maxChildren())
        .gauge("topics.depth", stats.depth())
        .counter("topics.sequenced", counters.numbered)
        .counter("topics.delivered", counters.delivered)
        .counter("topics.forwarded", counters.forwarded)
        .counter("topics.repeated", counters.repeated)
        .counter("topics.pulled", counters.pulled)
        .counter("topics.lost", counters.lost)
        .counter("topics.skipped", counters.skipped)
        .counter("topics.rejoined", counters.rejoined)
        .counter("topics.failing", counters.failing)
        .counter("topics.dead.letters", counters.deadLetters);
    broadcasts.metrics(metrics);
    admin.groups().metrics(metrics);
  }

  @Override
  public void health(HealthReport report) {
    topics.health(report);
    admin.health(report);
  }

  @Override
  public void checkInvariants() {
    topics.checkInvariants();
    broadcasts.checkInvariants();
  }
}
