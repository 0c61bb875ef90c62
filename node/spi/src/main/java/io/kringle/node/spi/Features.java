package io.kringle.node.spi;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.IntStream;

/** Finds the features on the class path. */
public final class Features {
  private static final List<Feature> ALL =
      ServiceLoader.load(Feature.class, Feature.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .sorted(
              Comparator.comparingInt(Feature::order)
                  .thenComparing(feature -> feature.getClass().getName()))
          .toList();

  private Features() {}

  /** Returns all features, in an order that does not depend on the order of the class path. */
  public static List<Feature> all() {
    return ALL;
  }

  /** Returns the {@linkplain Feature#operations operations} of all features. */
  public static List<String> operations() {
    return ALL.stream().flatMap(feature -> feature.operations().stream()).toList();
  }

  /** Whether a client starts a feature only {@linkplain Feature#onDemandApis on demand}. */
  public static boolean isOnDemand(Feature feature) {
    return !feature.onDemandApis().isEmpty();
  }

  /** Returns the start of the names of all classes of a feature that starts on demand. */
  public static String packagePrefix(Feature feature) {
    String own = feature.getClass().getPackageName();
    return own.substring(0, own.lastIndexOf('.') + 1);
  }

  /** Returns the feature that starts on demand, and has the given API, layer or message. */
  public static Optional<Feature> ownerOf(Class<?> type) {
    return ALL.stream()
        .filter(Features::isOnDemand)
        .filter(feature ->
            feature.onDemandApis().contains(type)
                || type.getName().startsWith(packagePrefix(feature)))
        .findFirst();
  }

  /** Returns the layers of a node, of which those of a client start on demand. */
  public static Layers startLayers(LayerContext context, boolean isClient) {
    Layers layers =
        new Layers(
            position -> ALL.get(position).layer(context),
            type -> isClient ? ownerOf(type).map(ALL::indexOf) : Optional.empty());
    IntStream.range(0, ALL.size())
        .filter(position -> !isClient || !isOnDemand(ALL.get(position)))
        .forEach(layers::start);
    return layers;
  }

  /** Returns the exception for a type whose feature is not installed. */
  public static IllegalStateException missing(Class<?> type) {
    return new IllegalStateException(
        "no feature provides "
            + type.getName()
            + ": add its module to the class path (kringle-client includes all standard features)");
  }
}
