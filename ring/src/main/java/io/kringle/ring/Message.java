package io.kringle.ring;

/**
 * A message between nodes. Messages are immutable records, grouped in one sealed interface per
 * protocol and registered by number in a {@link Schema}. See {@link Added} for new components.
 */
public interface Message {}
