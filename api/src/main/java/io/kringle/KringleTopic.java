package io.kringle;

import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A topic with the type of its messages. They travel as JSON: the type is a record, or a class that
 * Jackson can read and write. {@code byte[]} travels as it is. What {@link KringleService} says of
 * types in different versions holds for messages too.
 *
 * <p>Threads, promises and failures are those of {@link KringleTopics}. A message that does not fit
 * the type counts as if its handler had failed: a subscriber without a group passes it over, with a
 * warning in the log, and a group delivers it again until it is a dead letter.
 *
 * @param <M> the type of messages
 */
public interface KringleTopic<M> {

  /**
   * Publishes a message, as {@link KringleTopics#publish(String, byte[])} does.
   *
   * @throws IllegalArgumentException if Jackson cannot write the message
   */
  CompletionStage<PublishResult> publish(M message);

  /**
   * Publishes a message, unless the topic has one with the same key already, as {@link
   * KringleTopics#publishOnce} does.
   *
   * @throws IllegalArgumentException if Jackson cannot write the message
   */
  CompletionStage<PublishResult> publishOnce(String key, M message);

  /** Subscribes to the topic, from now on. */
  default CompletionStage<TopicSubscription> subscribe(Consumer<M> handler) {
    return subscribe((message, received) -> handler.accept(message), SubscribeOptions.DEFAULT);
  }

  /**
   * Subscribes to the topic.
   *
   * @param handler gets each message, and what is known of it besides its content
   */
  CompletionStage<TopicSubscription> subscribe(
      BiConsumer<M, TopicMessage> handler, SubscribeOptions options);

  /**
   * Joins a group, which shares the topic as a queue.
   *
   * @param handler gets the messages of this member, and what is known of each
   */
  CompletionStage<GroupMembership> join(
      String group, BiConsumer<M, TopicMessage> handler, GroupOptions options);
}
