package io.kringle.ring.wire;

import io.kringle.ring.Message;

/** The answer to {@link LivenessProbe}. */
public record LivenessReply() implements Message {}
