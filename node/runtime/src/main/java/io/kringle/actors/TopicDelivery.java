package io.kringle.actors;

import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.TopicMessage;

/** An event delivered, in order, to an actor that subscribes to a topic. */
public sealed interface TopicDelivery {

  /**
   * A message of the topic.
   *
   * @param message the message
   * @param done acknowledges the message. The actor must run it, from any thread, after handling
   *     the message; only a limited number of unacknowledged messages is delivered
   */
  record Message(TopicMessage message, Runnable done) implements TopicDelivery {}

  /** A range of messages that the actor will not receive. */
  record Missed(MissedMessages messages) implements TopicDelivery {}

  /** Signals that the subscription ended without being cancelled. No further events follow. */
  record Ended(KringleException reason) implements TopicDelivery {}
}
