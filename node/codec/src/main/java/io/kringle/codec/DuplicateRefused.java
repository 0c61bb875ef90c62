package io.kringle.codec;

import io.kringle.ring.Message;

/**
 * A message that refuses a node because another live process has its key. A node that has dialled
 * the duplicate sends it instead of a greeting, because the duplicate's handshake is already over.
 */
public record DuplicateRefused(String reason) implements Message {}
