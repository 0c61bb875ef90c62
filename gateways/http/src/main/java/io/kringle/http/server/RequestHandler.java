package io.kringle.http.server;

import io.netty.handler.codec.http.HttpRequest;
import java.net.InetAddress;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Answers the requests of all connections. Called on their threads, and must not block. */
public interface RequestHandler {
  /**
   * Answers a request, of which the body may still be on its way.
   *
   * @param thread the thread of the connection
   * @param from the other end of the connection
   * @return completes with the answer, on any thread, and never fails
   */
  CompletionStage<Response> handle(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from);

  /** Returns whether a request is a health probe, which even a saturated server answers. */
  boolean isProbe(HttpRequest head);

  /** The answer to a request that the server rejects by itself; the connection ends with it. */
  Response reject(int status, String reason);

  /**
   * Returns whether a request gets {@link #timedOut} at the timeout; if not, the handler must end
   * it.
   */
  boolean hasResponseTimeout(HttpRequest head);

  /** The answer to a request that {@link #handle} has not answered in time. */
  Response timedOut(HttpRequest head);
}
