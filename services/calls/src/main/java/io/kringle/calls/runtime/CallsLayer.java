package io.kringle.calls.runtime;

import io.kringle.calls.IdempotencyStore;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.ProtocolStack;

/** The idempotency store of service calls as a layer of a node. */
public record CallsLayer(IdempotencyStore replies) implements Layer {
  /** Returns the idempotency store of a node. */
  public static IdempotencyStore replies(ProtocolStack stack) {
    return stack.layer(CallsLayer.class).replies;
  }
}
