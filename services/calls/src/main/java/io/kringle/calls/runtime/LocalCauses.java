package io.kringle.calls.runtime;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import java.lang.ref.SoftReference;
import java.util.Optional;

/**
 * Passes the exception of a service's handler to the caller, if both run in the same JVM. They may
 * be on the same node or on different ones. Exceptions never travel over the network: deserializing
 * them would let a peer choose classes to instantiate. Thread-safe.
 *
 * <p>Holds the latest {@value #CAPACITY} exceptions, softly. Beyond that, a caller gets the message
 * without the cause, as a caller in another JVM does.
 */
final class LocalCauses {
  private static final int CAPACITY = 4_096;

  /** Guarded by the class. */
  private static final BoundedMap<FailedCall, SoftReference<Throwable>> CAUSES =
      new BoundedMap<>(CAPACITY);

  /** Identifies a failed call by the facts that both its caller and its handler know. */
  record FailedCall(Id caller, String service, String requestId, int payloadHash, String message) {
    FailedCall(Id caller, CallMessage.ServiceRequest request, String message) {
      this(caller, request.service(), request.id(), request.payload().hashCode(), message);
    }
  }

  private LocalCauses() {}

  static synchronized void put(FailedCall call, Throwable cause) {
    CAUSES.putNewest(call, new SoftReference<>(cause));
  }

  static synchronized Optional<Throwable> get(FailedCall call) {
    return CAUSES.find(call).map(SoftReference::get);
  }
}
