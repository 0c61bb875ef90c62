package io.kringle.node.nat;

import io.kringle.ring.PathKind;
import java.util.List;

/** Models a connection between two nodes, after its handshake. */
final class ModelConnection {
  final PathKind kind;
  final long latencyNanos;

  /** The two ends, and the relay if there is one. */
  final List<ModelHost> hosts;

  Runnable whenBroken = () -> {};
  boolean broken;

  ModelConnection(PathKind kind, long latencyNanos, List<ModelHost> hosts) {
    this.kind = kind;
    this.latencyNanos = latencyNanos;
    this.hosts = hosts;
  }
}
