package io.kringle;

/** An event that a subscriber receives in order: a message, or a notice of missed messages. */
public sealed interface TopicEvent permits TopicMessage, MissedMessages {

  /** Returns the name of the topic. */
  String topic();
}
