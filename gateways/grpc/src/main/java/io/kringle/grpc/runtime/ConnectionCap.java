package io.kringle.grpc.runtime;

import io.grpc.Attributes;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Limits the connections of the gRPC server: one for each neighbour, and 256 for other callers. */
final class ConnectionCap extends ServerTransportFilter {
  private static final int OTHER_CALLERS = 256;
  private static final Attributes.Key<Boolean> COUNTED = Attributes.Key.create("counted");

  private final Semaphore free;

  ConnectionCap(int maxNeighbours) {
    free = new Semaphore(maxNeighbours + OTHER_CALLERS);
  }

  @Override
  public Attributes transportReady(Attributes connection) {
    if (!free.tryAcquire()) {
      // An exception is the only way in which a filter can close a connection.
      throw Status.RESOURCE_EXHAUSTED.withDescription("too many connections").asRuntimeException();
    }
    return connection.toBuilder().set(COUNTED, true).build();
  }

  @Override
  public void transportTerminated(@Nullable Attributes connection) {
    if (connection != null && connection.get(COUNTED) != null) {
      free.release();
    }
  }
}
