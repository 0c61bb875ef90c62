package io.kringle.calls.runtime;

import io.kringle.calls.IdempotencyStore;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.ProtocolStack;

/** Holds the store that deduplicates a node's service requests. */
public record CallsLayer(IdempotencyStore replies) implements Layer {
  public static IdempotencyStore replies(ProtocolStack stack) {
    return stack.layer(CallsLayer.class).replies;
  }
}
