package io.kringle.node.spi;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Implements the Java API of one feature, such as the store, on a running node. It is thread-safe,
 * and outlives the restarts that replace the feature's {@link Layer}.
 */
public interface FeatureRuntime {
  /** Returns the objects that {@code Kringle.feature} provides, by their interface. */
  Map<Class<?>, Object> apis();

  /**
   * Connects to a new instance of the node. Called in its first step, before it joins the ring, or
   * else in the step that creates the layer {@linkplain Feature#onDemandApis on demand}.
   */
  default void attach(ProtocolStack stack) {}

  /**
   * Restores subscriptions and similar state after a restarted instance has rejoined the ring.
   * Those that the application has opened meanwhile are on the new instance already.
   */
  default void restarted() {}

  /** Adds the metrics of the API. Called in a step of the node. */
  default void metrics(ProtocolStack stack, MetricsSnapshot metrics) {}

  /** Ends what the application holds, because the node has failed. {@link #drain} follows. */
  default void failed() {}

  /** Rejects new work because the node stops. Completes when all running work has finished. */
  default CompletionStage<Void> drain() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Takes back what the application still holds. Called after {@link #drain}, while the node is in
   * the ring. Must complete within a few seconds, whatever the application's callbacks do.
   */
  default CompletionStage<Void> reclaim() {
    return CompletableFuture.completedFuture(null);
  }

  /** Releases the remaining state. Called after {@link #reclaim}, while the node is in the ring. */
  default void close() {}
}
