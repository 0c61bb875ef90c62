package io.kringle.calls.runtime;

import io.kringle.calls.protocol.IdempotencyStore;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.ProtocolStack;

/** The protocol layer of service calls, which stores responses to deduplicate retried requests. */
public record CallsLayer(IdempotencyStore replies) implements Layer {
  public static IdempotencyStore replies(ProtocolStack stack) {
    return stack.layer(CallsLayer.class).replies;
  }
}
