package io.kringle.pubsub.messages;

import io.kringle.ring.Id;

/**
 * Identifies an anycast or a broadcast across retries.
 *
 * @param number counted by the publisher, from a random start in each run
 */
public record MessageId(Id publisher, long incarnation, long number) {}
