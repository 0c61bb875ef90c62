package io.kringle;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A subscriber of a topic, or a member of a group. Its methods are called one after the other. They
 * may block, unless the handler was passed to {@link KringleTopics#onLoop}. Exceptions are logged.
 */
@FunctionalInterface
public interface TopicHandler {

  /** Handles a published message. The message is acknowledged when this method returns. */
  void received(TopicMessage message);

  /**
   * Handles a published message, which is acknowledged when the stage completes. Implement this
   * method instead of {@link #received} to handle several messages at a time: further messages come
   * before the stage has completed, as many as {@link SubscribeOptions} or {@link GroupOptions}
   * allow.
   */
  default CompletionStage<?> accept(TopicMessage message) {
    received(message);
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Tells that some messages will not come, because this subscriber was too slow or the topic does
   * not keep them any more. Called between the messages before and after them.
   */
  default void missed(MissedMessages some) {}

  /**
   * Tells that the subscription has ended without being cancelled.
   *
   * @param reason {@code OVERLOADED} if this subscriber was too slow, and its options end it then;
   *     {@code REFUSED} if its durable subscription was deleted or has a new subscriber; otherwise
   *     what went wrong
   */
  default void ended(KringleException reason) {}

  /**
   * Accepts or refuses an anycast. The default refuses all. Other subscribers are not asked before
   * the stage has completed.
   *
   * @return the reply, when this subscriber has handled the message; empty to refuse. An exception
   *     or a failed stage refuses, too
   */
  default CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
