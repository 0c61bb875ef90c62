package io.kringle;

/**
 * A published message: a majority of the topic's replicas has it.
 *
 * @param sequence the number of the message in the topic, from 1 on
 * @param subscribers how many subscribers the topic had, as far as its leader knew. A message
 *     without subscribers is kept like any other
 */
public record PublishResult(long sequence, int subscribers) {}
