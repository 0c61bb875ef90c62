package io.kringle.ring.wire;

import io.kringle.ring.Message;

/** The reply to a {@link LivenessProbe}. */
public record LivenessReply() implements Message {}
