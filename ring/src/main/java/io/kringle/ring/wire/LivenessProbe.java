package io.kringle.ring.wire;

import io.kringle.ring.Message;

/**
 * Asks a peer whether it is still alive, when another process claims its identity. A peer that does
 * not know this message answers with {@link UnknownType}, which proves the same.
 */
public record LivenessProbe() implements Message {}
