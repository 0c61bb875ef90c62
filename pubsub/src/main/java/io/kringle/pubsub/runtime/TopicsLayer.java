package io.kringle.pubsub.runtime;

import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.pubsub.BroadcastStats;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicsStats;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.protocol.Broadcasts;
import io.kringle.pubsub.protocol.Topics;
import io.kringle.pubsub.protocol.admin.GroupLags;
import io.kringle.pubsub.protocol.admin.TopicAdmin;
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
    } else if (message instanceof RingWideMessage ringWide) {
      broadcasts.received(from, ringWide);
    }
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    topics.unreachable(peer, reason);
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    add(topics.stats(), metrics);
    add(broadcasts.stats(), metrics);
    for (GroupLags.GroupLag lag : admin.lags().poll()) {
      metrics.series(
          "topics.group.lag",
          lag.messages(),
          "topic",
          lag.name().topic(),
          "group",
          lag.name().group());
    }
  }

  private static void add(TopicsStats stats, MetricsSnapshot metrics) {
    metrics
        .gauge("topics.topics", stats.topics())
        .gauge("topics.subscribers", stats.subscribers())
        .gauge("topics.children", stats.children())
        .gauge("topics.max.children", stats.maxChildren())
        .gauge("topics.depth", stats.depth())
        .counter("topics.sequenced", stats.numbered())
        .counter("topics.delivered", stats.delivered())
        .counter("topics.forwarded", stats.forwarded())
        .counter("topics.repeated", stats.repeated())
        .counter("topics.pulled", stats.pulled())
        .counter("topics.lost", stats.lost())
        .counter("topics.skipped", stats.skipped())
        .counter("topics.rejoined", stats.rejoined())
        .counter("topics.failing", stats.failing());
  }

  private static void add(BroadcastStats stats, MetricsSnapshot metrics) {
    metrics
        .counter("broadcast.received", stats.received())
        .counter("broadcast.forwarded", stats.forwarded())
        .counter("broadcast.repeated", stats.duplicates())
        .counter("broadcast.rejected", stats.dropped());
  }

  @Override
  public void checkInvariants() {
    topics.checkInvariants();
    broadcasts.checkInvariants();
  }
}
