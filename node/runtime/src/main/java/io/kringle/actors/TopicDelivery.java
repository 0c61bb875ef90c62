package io.kringle.actors;

import io.kringle.KringleException;
import io.kringle.MissedMessages;

/**
 * An event delivered, in order, to an actor that subscribes to a topic.
 *
 * @param <M> the type of the topic's messages
 */
public sealed interface TopicDelivery<M> {

  /**
   * A message of the topic.
   *
   * @param value the deserialized message
   * @param sequence the sequence number of the message in the topic
   * @param done acknowledges the message. The actor must run it, from any thread, after handling
   *     the message; only a limited number of unacknowledged messages is delivered
   */
  record Message<M>(M value, long sequence, Runnable done) implements TopicDelivery<M> {}

  /** A range of messages that the actor will not receive, if its options allow gaps. */
  record Missed<M>(MissedMessages messages) implements TopicDelivery<M> {}

  /** Signals that the subscription ended without being cancelled. No further events follow. */
  record Ended<M>(KringleException reason) implements TopicDelivery<M> {}
}
