package io.kringle.ring;

import java.util.List;
import java.util.Optional;

/** Tells higher layers about this node's ring neighbours. Called only on its event loop. */
public interface RingView {

  Peer self();

  /** Whether the node has joined its ring and may serve its arc. */
  boolean isActive();

  LeafSet leafSet();

  /** The node with this id, if it is a leaf or a remembered peer. */
  Optional<Peer> find(Id id);

  /** Whether {@code peer} was recently found dead, and has not been heard from since. */
  boolean isFailed(Id peer);

  /** Probes an unresponsive peer immediately, and drops it if it is dead. */
  void suspect(Peer peer);

  /** Returns the addresses of the seeds and of the remembered peers. */
  default List<Endpoint> contactPoints() {
    return List.of();
  }

  /** Probes the given peers if they would be leaves. */
  default void discovered(List<Peer> peers) {}

  /** Adds a listener, which cannot be removed. */
  void listen(RingListener listener);

  /** Whether this node is active, and is the closest known node to {@code key}. */
  default boolean owns(Id key) {
    return isActive() && leafSet().arc().contains(key);
  }
}
