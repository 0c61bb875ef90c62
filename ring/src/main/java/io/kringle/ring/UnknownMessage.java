package io.kringle.ring;

/**
 * Stands for a message whose number this node does not know: one from a newer peer, or for an
 * application that is not installed here.
 */
public record UnknownMessage(int number) implements Message {}
