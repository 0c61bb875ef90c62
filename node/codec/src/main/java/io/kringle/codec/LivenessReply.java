package io.kringle.codec;

import io.kringle.ring.Message;

/** Confirms that a node is still alive, when another process claims its identity. */
public record LivenessReply() implements Message {}
