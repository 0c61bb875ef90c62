package io.kringle.node;

import io.kringle.calls.IdempotencyStore;

/** The idempotency store of service calls as a layer of a node. */
public record CallsLayer(IdempotencyStore replies) implements Layer {
  /** Returns the idempotency store of a node. */
  public static IdempotencyStore replies(ProtocolStack stack) {
    return stack.layer(CallsLayer.class).replies;
  }
}
