package io.kringle.http;

import io.kringle.auth.Grant;
import io.kringle.http.server.RequestBody;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A request with its path and its query decoded.
 *
 * @param http has the headers
 * @param thread the thread of the client's connection
 * @param from the other end of the connection, which may be that of a proxy
 * @param caller what the caller may do
 */
record Request(
    HttpRequest http,
    RequestBody body,
    Executor thread,
    InetAddress from,
    RequestPath path,
    Parameters query,
    Grant caller) {

  /** Decodes a request; a refusal, 400, if its path or its query cannot be. */
  static Request of(HttpRequest http, RequestBody body, Executor thread, InetAddress from) {
    return new Request(
        http,
        body,
        thread,
        from,
        RequestPath.parse(http.uri()),
        Parameters.ofTarget(http.uri()),
        Grant.NOTHING);
  }

  /** The same request, of a caller that is known. */
  Request by(Grant known) {
    return new Request(http, body, thread, from, path, query, known);
  }

  HttpMethod method() {
    return http.method();
  }

  Optional<String> header(String name) {
    return Optional.ofNullable(http.headers().get(name));
  }

  /**
   * The same stage, for an answer to be made of it: what follows runs on the thread of the
   * connection, and not on the one that the node works on.
   */
  <T> CompletionStage<T> after(CompletionStage<T> work) {
    return work.whenCompleteAsync((done, failure) -> {}, thread);
  }
}
