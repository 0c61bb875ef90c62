package io.kringle;

/**
 * Confirms that a message was published. A majority of the topic's replicas has stored the message.
 *
 * @param sequence the sequence number of the message in the topic, starting at 1
 * @param subscribers the number of subscribers known to the topic's leader. A message is stored
 *     even if there are no subscribers
 */
public record PublishResult(long sequence, int subscribers) {}
