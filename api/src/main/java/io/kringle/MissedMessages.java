package io.kringle;

/**
 * A range of messages that a subscriber will not receive, because the subscriber was too slow or
 * the topic no longer retains them.
 *
 * @param topic the name of the topic
 * @param from the sequence number of the first missed message
 * @param count the number of consecutive missed messages
 */
public record MissedMessages(String topic, long from, long count) implements TopicEvent {}
