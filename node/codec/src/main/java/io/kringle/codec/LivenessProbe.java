package io.kringle.codec;

import io.kringle.ring.Message;

/** Checks that a peer is still alive when another process claims its identity. */
public record LivenessProbe() implements Message {}
