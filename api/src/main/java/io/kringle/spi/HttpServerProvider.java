package io.kringle.spi;

import io.kringle.Kringle;
import java.util.concurrent.CompletionStage;

/**
 * Creates the HTTP server of a node. A node with HTTP enabled uses the first provider that {@link
 * java.util.ServiceLoader} finds.
 */
public interface HttpServerProvider {
  /**
   * Starts an HTTP server.
   *
   * @param node the node to serve
   * @return a stage that completes when the server is listening, or fails if it cannot listen
   */
  CompletionStage<Server> start(Kringle node, HttpSettings settings);

  /** A running server. */
  interface Server {
    /** Returns the address at which the server listens, as {@code host:port}. */
    String endpoint();

    /**
     * Ends all event streams, waits up to two seconds for requests in flight, and closes the port.
     * Further calls wait for the same shutdown.
     */
    CompletionStage<Void> stop();
  }
}
