package io.kringle.ring.wire;

import io.kringle.ring.Message;

/**
 * The last message of a graceful close, which loses no message. The receiver sends its queued
 * messages, replies with its own GoAway, and closes.
 */
public record GoAway() implements Message {}
