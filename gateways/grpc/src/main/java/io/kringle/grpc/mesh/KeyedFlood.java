package io.kringle.grpc.mesh;

import io.kringle.grpc.Flood;

/** A message of the flooding mesh with its deduplication key, which is computed only once. */
record KeyedFlood(String key, Flood flood) {
  private static final int OVERHEAD_BYTES = 256;

  static KeyedFlood of(Flood flood) {
    return new KeyedFlood(flood.key(), flood);
  }

  /** Returns an upper estimate of the memory that the flood takes in a queue. */
  long bytes() {
    return OVERHEAD_BYTES
        + 2L * (flood.source().length() + flood.uid().length() + flood.message().length());
  }
}
