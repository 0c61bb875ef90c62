package io.kringle;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The callback of a subscriber or of a group member. Its methods are called sequentially, unless a
 * member has a {@link GroupOptions#parallelism}. They may block, unless the handler was registered
 * through {@link KringleTopics#onLoop}. Exceptions are logged. A group or a durable subscription
 * then retries the message; any other subscription goes on with the next one.
 */
@FunctionalInterface
public interface TopicHandler {

  /** Handles a published message. The message is acknowledged when this method returns. */
  void received(TopicMessage message);

  /**
   * Handles a published message asynchronously. The message is acknowledged when the stage
   * completes. Override this method to handle several messages concurrently: further messages are
   * delivered before the stage completes, up to the limit in {@link SubscribeOptions} or {@link
   * GroupOptions}. The default implementation calls {@link #received}.
   */
  default CompletionStage<?> accept(TopicMessage message) {
    received(message);
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Called when messages will not be delivered, because this subscriber was too slow or the topic
   * no longer retains them. For a subscriber, the call comes between the messages before and after
   * the gap. Of a group, at least one member is called.
   *
   * <p>Override this method to go on after a gap. The default implementation throws a {@link
   * MissedMessagesException}, which {@linkplain #ended ends} the subscription or membership unless
   * its options {@linkplain SubscribeOptions#allowGaps allow gaps}. The offset of a group or a
   * durable subscription then stays before the gap. After any other exception, they repeat the
   * notice.
   */
  default void missed(MissedMessages messages) {
    throw new MissedMessagesException(messages);
  }

  /**
   * Handles a notice of missed messages asynchronously. The offset of a group passes the gap only
   * after the stage has succeeded, so the group may stop receiving messages until then. The offset
   * of a durable subscription passes it when the next message is acknowledged. The default
   * implementation calls {@link #missed}.
   */
  default CompletionStage<?> acceptMissed(MissedMessages messages) {
    missed(messages);
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Called once if the subscription ends although it was not cancelled and its node was not
   * stopped. The node logs the reason, and {@link TopicSubscription#ended} fails with it. If the
   * node itself has failed, this call does not wait for a running one.
   *
   * @param reason {@code MISSED_MESSAGES} after a gap; {@code INVALID} if a typed subscriber cannot
   *     deserialize a message; {@code CLOSED} if the node has failed; {@code OVERLOADED} if this
   *     subscriber was too slow and its policy is to disconnect; {@code REFUSED} if its durable
   *     subscription was deleted or taken over by another subscriber, or its group was deleted;
   *     otherwise the underlying failure
   */
  default void ended(KringleException reason) {}

  /**
   * Accepts or declines an anycast. The message is not offered to other subscribers until the stage
   * completes. The default implementation declines.
   *
   * @return the reply if this subscriber handled the message, or empty to decline. An exception or
   *     a failed stage also declines
   */
  default CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
