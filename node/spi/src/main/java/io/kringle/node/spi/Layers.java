package io.kringle.node.spi;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the protocol code of all features (store, topics, ...) of a node, in their order. Used in
 * steps of the node.
 */
public final class Layers {
  private final IntFunction<Layer> factory;
  private final Function<Class<?>, Optional<Integer>> owners;
  private final Map<Integer, Layer> started = new TreeMap<>();
  private List<Layer> all = List.of();
  private IntConsumer listener = feature -> {};

  /**
   * Creates a set in which no layer has started. A feature is named by its position in the order.
   *
   * @param owners returns the feature that must start for a type of layer or message
   */
  public Layers(IntFunction<Layer> factory, Function<Class<?>, Optional<Integer>> owners) {
    this.factory = factory;
    this.owners = owners;
  }

  /** Creates the layer of a feature, unless it exists. */
  public void start(int feature) {
    if (!started.containsKey(feature)) {
      started.put(feature, factory.apply(feature));
      all = List.copyOf(started.values());
      listener.accept(feature);
    }
  }

  /** Starts the feature that has the given layer or message. */
  public void startOwnerOf(Class<?> type) {
    owners.apply(type).ifPresent(this::start);
  }

  /** Calls a listener once for each feature whose layer has started, or starts later. */
  public void onStart(IntConsumer each) {
    List<Integer> earlier = List.copyOf(started.keySet());
    listener = each;
    earlier.forEach(each::accept);
  }

  /** Returns the layers that have started. */
  public List<Layer> all() {
    return all;
  }

  /** Returns a layer, and starts it if necessary; null if its feature is not installed. */
  public <L extends Layer> @Nullable L find(Class<L> type) {
    L layer = findStarted(type);
    if (layer == null) {
      startOwnerOf(type);
      layer = findStarted(type);
    }
    return layer;
  }

  private <L extends Layer> @Nullable L findStarted(Class<L> type) {
    for (int i = 0; i < all.size(); i++) {
      if (type.isInstance(all.get(i))) {
        return type.cast(all.get(i));
      }
    }
    return null;
  }

  /** Returns the answers of the layers that have one, such as to {@link Layer#pendingStart}. */
  public List<String> ask(Function<Layer, Optional<String>> query) {
    return all.stream().flatMap(layer -> query.apply(layer).stream()).toList();
  }

  /** Lets one layer after the other {@linkplain Layer#stop finish its work}. */
  public void stop(Runnable done) {
    stop(all, done);
  }

  private static void stop(List<Layer> rest, Runnable done) {
    if (rest.isEmpty()) {
      done.run();
    } else {
      rest.get(0).stop(() -> stop(rest.subList(1, rest.size()), done));
    }
  }

  /** Lets the layers {@linkplain Layer#erase delete their files}, once all data is handed over. */
  public void erase(Runnable done) {
    Runnable rest = done;
    for (Layer layer : all) {
      Runnable next = rest;
      rest = () -> layer.erase(next);
    }
    rest.run();
  }
}
