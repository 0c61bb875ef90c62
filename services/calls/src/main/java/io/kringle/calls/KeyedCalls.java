package io.kringle.calls;

import io.kringle.CallOptions;
import io.kringle.KringleFuture;

/** Calls services for the HTTP gateway, whose clients repeat requests. Thread-safe. */
public interface KeyedCalls {
  /**
   * As {@link io.kringle.KringleService#call}, but {@code INVALID} if the idempotency key was used
   * here for another request.
   */
  KringleFuture<byte[]> call(String service, String key, byte[] request, CallOptions options);
}
