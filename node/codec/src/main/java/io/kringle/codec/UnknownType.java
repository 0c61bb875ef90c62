package io.kringle.codec;

import io.kringle.ring.Message;

/** Tells the sender that its message was ignored because the receiver does not know the type. */
public record UnknownType(int number) implements Message {}
