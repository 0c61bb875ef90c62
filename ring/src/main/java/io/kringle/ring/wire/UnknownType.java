package io.kringle.ring.wire;

import io.kringle.ring.Message;

/** Reports that a message was ignored because its number is unknown to the receiver. */
public record UnknownType(int number) implements Message {}
