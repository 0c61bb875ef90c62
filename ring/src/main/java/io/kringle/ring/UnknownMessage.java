package io.kringle.ring;

/**
 * A placeholder for a received message of an unknown type: one from a newer peer, or for an
 * application that is not installed here.
 */
public record UnknownMessage(int number) implements Message {}
