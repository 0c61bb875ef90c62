package io.kringle.node.spi;

import io.kringle.common.access.Role;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The protocol code of one feature, such as the store. A layer is deterministic: it is called in
 * steps of the node, one at a time, and reaches its environment only through {@link LayerContext}.
 */
public interface Layer {
  /**
   * Handles a direct message. Every layer sees every feature's messages and ignores the others'.
   */
  default void received(Peer from, Message message) {}

  /** Handles the loss of the connection to a peer. */
  default void unreachable(Peer peer, String reason) {}

  /**
   * Names, in the plural, what a starting member, or the ring around it, must store outside the
   * arcs and is still receiving. The node becomes ready only when this is empty, and never asks
   * again. The layer must not wait for anything that may never come.
   */
  default Optional<String> pendingStart() {
    return Optional.empty();
  }

  /** Finishes the layer's work before the node leaves the ring, then calls {@code done} once. */
  default void stop(Runnable done) {
    done.run();
  }

  /** Called when the node begins to leave the ring permanently, and when it stays after all. */
  default void setLeaving(boolean isLeaving) {}

  /**
   * Names, in the plural, what the layer stores outside the arcs and has not yet handed over. A
   * node that is told to leave waits until this is empty, while it hands over its arcs.
   */
  default Optional<String> pendingHandOver() {
    return Optional.empty();
  }

  /**
   * Names, in the plural, what the layer stores outside the arcs and may exist on no node that
   * stays. Not even a forced leave continues until this is empty.
   */
  default Optional<String> lastCopies() {
    return Optional.empty();
  }

  /**
   * Deletes what a node that has left stores outside the arcs, then calls {@code done} once. A stop
   * waits for that only until its deadline.
   */
  default void erase(Runnable done) {
    done.run();
  }

  /**
   * Called once when a member begins a stop, while it still serves, and before {@link #setLeaving}
   * if the stop leaves. The node may never return, so the layer makes sure that what it stores
   * outside the arcs survives.
   */
  default void prepareStop() {}

  /**
   * Names, in the plural, what the absence of this node would put at risk, and other nodes are
   * about to take over. A stopping node waits until this is empty, whether it keeps its place or
   * leaves. A stop has little time, so the ring restores the remaining copies afterwards.
   */
  default Optional<String> pendingStop() {
    return Optional.empty();
  }

  /**
   * Adds this layer's findings to the health of the node. A layer that stores data outside the arcs
   * must report a {@linkplain HealthReport#risk risk} unless that data survives the loss of a node.
   */
  default void health(HealthReport report) {}

  /** Adds the counters and gauges of this layer. */
  default void metrics(MetricsSnapshot metrics) {}

  /**
   * Returns bounded lists of names for {@link io.kringle.NodeInfo#resources}, by unique kind. Only
   * visible names count towards a bound, or the omissions would reveal the others.
   */
  default Map<String, List<String>> resources(Predicate<String> isVisible) {
    return Map.of();
  }

  /** Returns the role that a client needs for one of the {@link #resources} to be listed. */
  default Role resourceRole() {
    return Role.MONITOR;
  }

  /**
   * Checks the invariants that hold after every step. Called by simulations.
   *
   * @throws IllegalStateException if an invariant is violated
   */
  default void checkInvariants() {}
}
