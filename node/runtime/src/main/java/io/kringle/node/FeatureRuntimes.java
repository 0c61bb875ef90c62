package io.kringle.node;

import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Features;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Creates the Java APIs of a node's features: in a member at once, and in a client {@linkplain
 * Feature#onDemandApis on demand}. Thread-safe.
 *
 * <p>Invariant: a runtime is attached to each instance of the node exactly once, when both it and
 * its layer exist, and before any of its calls runs there.
 */
final class FeatureRuntimes {
  private final NodeContext context;
  private final List<FeatureRuntime> builtIn;
  private final Map<Feature, FeatureRuntime> started = new LinkedHashMap<>();
  private final Map<Class<?>, Object> apis = new ConcurrentHashMap<>();
  private boolean isDraining;
  private boolean isClosed;

  /** {@code builtIn} are the runtimes without a feature, which are called last. */
  FeatureRuntimes(NodeContext context, boolean isClient, List<FeatureRuntime> builtIn) {
    this.context = context;
    this.builtIn = builtIn;
    builtIn.forEach(runtime -> apis.putAll(runtime.apis()));
    for (Feature feature : Features.all()) {
      if (!isClient
          || !Features.isOnDemand(feature)
          || context.dataDirectory().filter(feature::hasFiles).isPresent()) {
        apis.putAll(start(feature).apis());
      }
    }
  }

  /** Returns an API, and starts its feature if necessary. */
  <T> T api(Class<T> type) {
    Object api = apis.get(type);
    if (api == null) {
      Features.ownerOf(type).ifPresent(this::startOnDemand);
      api = apis.get(type);
    }
    if (api == null) {
      throw Features.missing(type);
    }
    return type.cast(api);
  }

  /** The API is published last, so that the step is queued before any of its calls. */
  private synchronized void startOnDemand(Feature feature) {
    Map<Class<?>, Object> provided = start(feature).apis();
    if (!apis.keySet().containsAll(provided.keySet())) {
      context.calls().prepare(stack -> stack.layers().start(Features.all().indexOf(feature)));
      apis.putAll(provided);
    }
  }

  private synchronized FeatureRuntime start(Feature feature) {
    FeatureRuntime runtime = started.get(feature);
    if (runtime == null) {
      runtime = feature.runtime(context);
      started.put(feature, runtime);
      if (isDraining) {
        // It has no work yet, so there is nothing to wait for.
        var _ = runtime.drain();
      }
      if (isClosed) {
        runtime.close();
      }
    }
    return runtime;
  }

  /** Connects the runtimes to a new instance of the node, in its first step. */
  void attach(ProtocolStack stack) {
    features().stream().map(Features.all()::indexOf).forEach(stack.layers()::start);
    stack.layers().onStart(position -> start(Features.all().get(position)).attach(stack));
    builtIn.forEach(runtime -> runtime.attach(stack));
  }

  private synchronized List<Feature> features() {
    return Features.all().stream().filter(started::containsKey).toList();
  }

  /** Returns the runtimes that have started, in the order of their features. */
  synchronized List<FeatureRuntime> all() {
    return Stream.concat(features().stream().map(started::get), builtIn.stream()).toList();
  }

  /** Returns the runtimes that the caller must drain. Later ones reject work from their start. */
  synchronized List<FeatureRuntime> beginDrain() {
    isDraining = true;
    return all();
  }

  void close() {
    beginClose().forEach(FeatureRuntime::close);
  }

  private synchronized List<FeatureRuntime> beginClose() {
    isClosed = true;
    return all();
  }
}
