package io.kringle.spi;

import java.time.Duration;
import java.util.List;

/**
 * The settings of a node's HTTP server.
 *
 * @param host the host name or address to listen on
 * @param port the port to listen on; 0 selects a free port
 * @param names additional host names of the node, besides those in {@code gateway}
 * @param maxValueBytes the maximum size of a store value, in bytes
 * @param storeTimeout the timeout of a store operation
 * @param gateway the settings under {@code kringle.http-gateway}
 */
public record HttpSettings(
    String host,
    int port,
    List<String> names,
    int maxValueBytes,
    Duration storeTimeout,
    GatewaySettings gateway) {
  /** Copies the list. */
  public HttpSettings {
    names = List.copyOf(names);
  }
}
