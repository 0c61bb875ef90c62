package io.kringle.grpc.runtime;

import io.kringle.KringleException;
import io.kringle.KringleTopics;
import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicStatus;
import io.kringle.grpc.FloodMesh;
import io.kringle.grpc.mesh.Mesh;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Passes the messages of the ring's topic {@code flood} on to the gRPC flooding mesh. It starts
 * with the oldest retained message, so that a restarted node recognizes the floods that the ring
 * already has.
 */
final class TopicReader implements TopicHandler {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final SubscribeOptions OPTIONS =
      SubscribeOptions.DEFAULT.from(new Start.Oldest()).buffer(1024, 1 << 20);

  private final KringleTopics topics;
  private final Mesh mesh;
  private final MeshLoop loop;

  /** The topic's latest message at the time of the subscription. */
  private volatile long lastOld;

  TopicReader(KringleTopics topics, Mesh mesh, MeshLoop loop) {
    this.topics = topics.onLoop();
    this.mesh = mesh;
    this.loop = loop;
  }

  /** Subscribes, and retries until the node has joined its ring. Ends when the node stops. */
  void subscribe() {
    topics
        .describe(FloodMesh.TOPIC)
        .thenCompose(topic -> {
          lastOld = topic.map(TopicStatus::lastSequence).orElse(0L);
          return topics.subscribe(FloodMesh.TOPIC, this, OPTIONS);
        })
        .whenComplete((subscription, failure) -> {
          if (failure != null) {
            loop.after(RETRY_DELAY, this::subscribe);
          }
        });
  }

  @Override
  public CompletionStage<?> accept(TopicMessage message) {
    return CompletableFuture.runAsync(() -> received(message), loop);
  }

  @Override
  public void received(TopicMessage message) {
    mesh.read(message.sequence(), FloodMesh.parse(message), message.sequence() <= lastOld);
  }

  @Override
  public void missed(MissedMessages gap) {
    loop.execute(() -> mesh.read(gap.from() + gap.count() - 1, Optional.empty(), false));
  }

  @Override
  public void ended(KringleException reason) {
    loop.after(RETRY_DELAY, this::subscribe);
  }
}
