package io.kringle.node;

import io.kringle.Kringle;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.spi.Frontend;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Holds the features (store, topics, ...) and gateways of a node, and stops them in order. No step
 * fails, because {@link Kringle#close} waits for the last one. Thread-safe.
 */
final class NodeServices {

  private static final Logger LOG = Logs.get(NodeServices.class);

  private final Platform platform;
  private final FeatureRuntimes features;
  private volatile Map<String, Frontend.Server> frontends = Map.of();

  NodeServices(Platform platform, FeatureRuntimes features) {
    this.platform = platform;
    this.features = features;
  }

  void forEach(Consumer<FeatureRuntime> action) {
    features.all().forEach(action);
  }

  /**
   * Starts the front ends before the node has joined its ring, which may take long. So health
   * checks are answered, and a port that is in use ends the start before other nodes know this one.
   */
  void startFrontends(Kringle node) {
    if (frontends.isEmpty()) {
      frontends = platform.startFrontends(node);
    }
  }

  Optional<String> httpEndpoint() {
    return Optional.ofNullable(frontends.get(Frontend.HTTP)).map(Frontend.Server::endpoint);
  }

  /** Rejects new work, and waits for the application's handlers. */
  CompletionStage<Void> quiesce() {
    frontends.values().forEach(Frontend.Server::beginStop);
    return ignoringFailure(
        "waiting for handlers",
        () -> platform.quiesce(all(features.beginDrain(), FeatureRuntime::drain)));
  }

  /** Takes back what the application holds, and closes the features' files and threads. */
  CompletionStage<Void> closeFeatures() {
    return ignoringFailure(
        "closing the features",
        () -> all(features.all(), FeatureRuntime::reclaim).thenRun(features::close));
  }

  CompletionStage<Void> stopFrontends() {
    return all(frontends.values(), server -> ignoringFailure("stopping a front end", server::stop));
  }

  private static <T> CompletionStage<Void> all(
      Collection<T> parts, Function<T, CompletionStage<Void>> step) {
    return CompletableFuture.allOf(
        parts.stream()
            .map(part -> step.apply(part).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private static CompletionStage<Void> ignoringFailure(
      String what, Supplier<CompletionStage<Void>> step) {
    return CompletableFuture.completedFuture(step)
        .thenCompose(Supplier::get)
        .exceptionally(failure -> {
          LOG.warn("{} failed; the node continues to stop", what, failure);
          return null;
        });
  }
}
