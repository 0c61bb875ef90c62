package io.kringle.spi;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A server through which other programs use a node, such as the HTTP gateway. A node starts every
 * front end that {@link java.util.ServiceLoader} finds, before it joins its ring.
 */
public interface Frontend {
  /** The name of the HTTP gateway. */
  String HTTP = "http";

  /** Returns the unique name of this front end. */
  String name();

  /**
   * Returns the public record to which the node binds the settings below {@code kringle.NAME}, for
   * {@link FrontendContext#settings}. Their defaults go into the module's {@code reference.conf}.
   */
  default Optional<Class<? extends Record>> settings() {
    return Optional.empty();
  }

  /**
   * Starts the server, if the node is configured to run it.
   *
   * @return completes when the server listens, or with an empty result if it is not configured;
   *     fails if the server cannot start, and then the node does not start
   */
  CompletionStage<Optional<Server>> start(FrontendContext context);

  /** A running front end. */
  interface Server {
    /** Returns the address on which the server listens, as {@code host:port}. */
    String endpoint();

    /**
     * Adopts changed certificate files, if they can work. The node calls this every few seconds, on
     * a thread that may block.
     *
     * @param ringAuthorities the authorities that the node trusts for its peers
     * @return why the server keeps its current certificate, for the node's health
     */
    default Optional<String> reloadCertificate(List<X509Certificate> ringAuthorities) {
      return Optional.empty();
    }

    /**
     * Sends the programs that handle work to other nodes, each once it has finished what it has.
     * The node calls this when it begins to stop, and hands out no more work.
     */
    default void beginStop() {}

    /**
     * Ends all event streams, waits up to two seconds for requests in progress, and closes the
     * port. Idempotent.
     */
    CompletionStage<Void> stop();
  }
}
