package io.kringle.http.server;

import io.netty.handler.codec.http.HttpRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The callback through which the HTTP server obtains the response to each request. Runs on their
 * threads, and must not block.
 */
public interface RequestHandler {
  /** Returns why no request of a new connection is served; empty if they are. */
  default Optional<String> denial(InetSocketAddress local, InetSocketAddress remote) {
    return Optional.empty();
  }

  /**
   * Handles a request whose body may still be arriving.
   *
   * @param thread the connection's thread
   * @param from the remote address
   * @return completes with the response, on any thread, and never fails
   */
  CompletionStage<Response> handle(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from);

  /** Returns whether a request is a health probe, which even a saturated server answers. */
  boolean isProbe(HttpRequest head);

  /** Returns the response to a request that the server rejects; the connection then closes. */
  Response reject(int status, String reason);

  /**
   * Returns whether a request gets {@link #timedOut} at the timeout; if not, the handler must end
   * it.
   */
  boolean hasResponseTimeout(HttpRequest head);

  Response timedOut(HttpRequest head);
}
