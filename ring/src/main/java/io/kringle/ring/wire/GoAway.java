package io.kringle.ring.wire;

import io.kringle.ring.Message;

/**
 * The last message on a connection that is closed in order: no message was lost, and both nodes are
 * alive. The other side sends what it still has, answers with the same, and closes.
 */
public record GoAway() implements Message {}
