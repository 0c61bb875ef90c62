package io.kringle;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A topic with typed messages. The node's {@link KringleCodec} converts them, by default to JSON. A
 * {@code byte[]} is sent unchanged. Different versions of a type interoperate as described for
 * {@link KringleService}.
 *
 * <pre>{@code
 * record Shipped(String order, Instant at) {}
 * KringleTopic<Shipped> shipments = node.topics().topic("shipments", Shipped.class);
 * shipments.subscribe(shipped -> System.out.println(shipped.order())).await();
 * shipments.publish(new Shipped("order-17", Instant.now())).await();
 * }</pre>
 *
 * <p>Threading, guarantees and failures are as described for {@link KringleTopics}. A message that
 * cannot be deserialized {@linkplain TopicSubscription#ended ends} a plain subscription with {@code
 * INVALID}, unless it {@linkplain SubscribeOptions#allowGaps allows gaps}. A durable subscription
 * retries the message, and a group redelivers it until it becomes a dead letter.
 *
 * @param <M> the type of the messages
 */
public interface KringleTopic<M> {

  /** Publishes a message, like {@link KringleTopics#publish(String, byte[])}. */
  default KringleFuture<PublishResult> publish(M message) {
    return publish(message, Headers.NONE);
  }

  /** Publishes a message with headers. */
  KringleFuture<PublishResult> publish(M message, Headers headers);

  /**
   * Publishes a message unless the topic already has a message with the same key, like {@link
   * KringleTopics#publishOnce}.
   */
  default KringleFuture<PublishResult> publishOnce(String key, M message) {
    return publishOnce(key, message, Headers.NONE);
  }

  /** Like {@link #publishOnce(String, Object)}, with headers. */
  KringleFuture<PublishResult> publishOnce(String key, M message, Headers headers);

  /** Subscribes to new messages of the topic. */
  default KringleFuture<TopicSubscription> subscribe(Consumer<M> handler) {
    return subscribe((message, received) -> handler.accept(message), SubscribeOptions.DEFAULT);
  }

  /**
   * Subscribes to the topic.
   *
   * @param handler receives each message and its metadata
   */
  KringleFuture<TopicSubscription> subscribe(
      BiConsumer<M, TopicMessage> handler, SubscribeOptions options);

  /**
   * Joins a consumer group, whose members share the topic's messages. See {@link
   * KringleTopics#join}.
   *
   * @param handler receives each message assigned to this member, and its metadata
   */
  KringleFuture<GroupMembership> join(
      String group, BiConsumer<M, TopicMessage> handler, GroupOptions options);

  /**
   * Deserializes a message that was received untyped, such as a dead letter or the argument of a
   * {@link TopicHandler}.
   *
   * @throws KringleException of the kind {@code INVALID} if the payload does not match the type
   */
  M decode(TopicMessage message);
}
