package io.kringle;

/** What an actor gets from the topic to which it is subscribed, in order. */
public sealed interface TopicDelivery {

  /**
   * A message.
   *
   * @param message the message
   * @param done has to be run, from any thread, when the actor has handled the message. Only a
   *     limited number of messages is sent before that
   */
  record Message(TopicMessage message, Runnable done) implements TopicDelivery {}

  /** Messages that the actor does not get. */
  record Missed(MissedMessages messages) implements TopicDelivery {}

  /** The subscription has ended without being cancelled. Nothing follows. */
  record Ended(KringleException reason) implements TopicDelivery {}
}
