package io.kringle.spi;

import io.kringle.Kringle;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives a node's servers, such as the HTTP gateway, the node and its settings. Thread-safe. */
public final class FrontendContext {
  private final Kringle node;
  private final Optional<Path> data;
  private final Optional<HttpSettings> http;
  private final List<Record> settings;
  private final Map<Class<?>, Object> shared = new HashMap<>();

  /** Creates the context of a node. */
  public FrontendContext(
      Kringle node, Optional<Path> data, Optional<HttpSettings> http, List<Record> settings) {
    this.node = node;
    this.data = data;
    this.http = http;
    this.settings = List.copyOf(settings);
  }

  /** Returns the node. */
  public Kringle node() {
    return node;
  }

  /** Returns the data directory of the node; empty if it has none. */
  public Optional<Path> data() {
    return data;
  }

  /** Returns the HTTP settings; empty if the node does not serve HTTP. */
  public Optional<HttpSettings> http() {
    return http;
  }

  /**
   * Returns the record that {@link Frontend#settings} declared, or the {@link GatewaySettings},
   * which a node has even if it serves no HTTP. Throws for any other type.
   */
  public <T extends Record> T settings(Class<T> type) {
    return settings.stream()
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no installed front end (such as the HTTP gateway) declares settings of the"
                    + " type "
                    + type.getName()));
  }

  /**
   * Returns the node's only instance of a type, such as the authenticator; the first call creates
   * it.
   */
  public synchronized <T> T shared(Class<T> type, Supplier<T> factory) {
    // Not computeIfAbsent: a factory may call this method for another type.
    if (!shared.containsKey(type)) {
      shared.put(type, factory.get());
    }
    return type.cast(shared.get(type));
  }
}
