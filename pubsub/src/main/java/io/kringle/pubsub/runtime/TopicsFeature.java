package io.kringle.pubsub.runtime;

import io.kringle.KringleBroadcasts;
import io.kringle.KringleTopics;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.pubsub.TopicListing;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.TopicWireNumbers;
import io.kringle.pubsub.protocol.Broadcasts;
import io.kringle.pubsub.protocol.TopicPermissions;
import io.kringle.pubsub.protocol.Topics;
import io.kringle.ring.Schema;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Installs topics and broadcasts in a node. */
public final class TopicsFeature implements Feature {
  @Override
  public int order() {
    return 200;
  }

  @Override
  public void messages(Schema schema) {
    TopicWireNumbers.register(schema);
    TopicPermissions.declare(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("topics.", TopicsConfig.DEFAULT));
  }

  @Override
  public List<String> operations() {
    return List.of(
        "publish", "subscribe", "anycast", "manycast", "broadcast", "flood", "topic_manage");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleTopics.class, TopicListing.class, KringleBroadcasts.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    TopicsConfig config = context.settings().get(TopicsConfig.class);
    Topics topics =
        new Topics(
            context.world(),
            context.ring(),
            context.routing(),
            context.ledgers(),
            context.services(),
            config);
    return new TopicsLayer(
        topics,
        topics.createAdmin(),
        new Broadcasts(
            context.world(),
            context.ring(),
            context.routing(),
            () -> context.gateway().get().tokenOf(GatewayCallers.BROADCASTS)));
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new Api(
        new LiveTopics(context.calls(), context.handlers(), context.payloadTypes()),
        new LiveBroadcasts(context.calls(), context.handlers(), context.memberOnly()));
  }

  private record Api(LiveTopics topics, LiveBroadcasts broadcasts) implements FeatureRuntime {
    @Override
    public Map<Class<?>, Object> apis() {
      return Map.of(
          KringleTopics.class,
          topics,
          TopicListing.class,
          topics,
          OutboxReceivers.Topics.class,
          topics,
          KringleBroadcasts.class,
          broadcasts);
    }

    @Override
    public void attach(ProtocolStack stack) {
      broadcasts.attach(stack);
    }

    @Override
    public void restarted() {
      topics.reopen();
    }

    @Override
    public void metrics(ProtocolStack stack, MetricsSnapshot metrics) {
      metrics
          .gauge("api.subscriptions", topics.consumers().size())
          .counter("handlers.broadcasts.dropped", broadcasts.dropped().get());
    }

    @Override
    public void failed() {
      topics.nodeFailed();
    }

    @Override
    public CompletionStage<Void> drain() {
      topics.drain();
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> reclaim() {
      return topics.reclaim();
    }

    @Override
    public void close() {
      topics.leave();
    }
  }
}
