package io.kringle.node.spi;

import io.kringle.common.settings.SettingsReader;
import io.kringle.ring.Schema;
import java.nio.file.Path;
import java.util.List;

/**
 * A service that is built on the ring, such as the store or topics. A node runs every feature that
 * {@link java.util.ServiceLoader} finds on its class path.
 *
 * <p>A feature has two parts. Its {@link Layer} is the deterministic protocol, and its {@link
 * FeatureRuntime} implements the Java API on top of that layer. Default settings go into the
 * module's {@code reference.conf}, and help texts of metrics into {@code
 * META-INF/kringle/meters.properties}.
 *
 * <p>Implementations are stateless: one instance serves all nodes of a JVM.
 */
public interface Feature {
  /** Returns the position of this feature: layers are created and called in ascending order. */
  int order();

  /** Registers the messages of this feature, with numbers that no other feature uses. */
  default void messages(Schema schema) {}

  /**
   * Reads and validates the settings of this feature.
   *
   * @return records that {@link FeatureSettings#get} then provides
   * @throws IllegalArgumentException if a setting is invalid
   */
  default List<Record> settings(SettingsReader reader) {
    return List.of();
  }

  /**
   * Returns the names under which this feature's API times its operations. They are label values of
   * the metric {@code kringle.operation}, which counts any undeclared name as {@code other}.
   */
  default List<String> operations() {
    return List.of();
  }

  /**
   * Returns all {@linkplain FeatureRuntime#apis APIs} of a feature that a client starts only at its
   * first use: when the application asks for one of them, or when a message of the feature arrives.
   * All classes of such a feature must lie below the parent package of this class. If the list is
   * empty, the feature starts with the node, as every feature of a member does.
   */
  default List<Class<?>> onDemandApis() {
    return List.of();
  }

  /** Whether a client must start this feature at once, to continue with its earlier files. */
  default boolean hasFiles(Path dataDirectory) {
    return false;
  }

  /** Creates the protocol layer. Called at most once for each start or restart of a node. */
  Layer layer(LayerContext context);

  /**
   * Creates the implementation of the Java API. Called at most once for each node, on any thread.
   */
  FeatureRuntime runtime(NodeContext context);
}
