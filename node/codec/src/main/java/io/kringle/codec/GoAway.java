package io.kringle.codec;

import io.kringle.ring.Message;

/**
 * The last message on a connection, which closes it without losing messages in transit. The
 * receiver sends its queued messages, replies with its own GoAway, and closes.
 */
public record GoAway() implements Message {}
