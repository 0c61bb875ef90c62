package io.kringle.http;

import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A row of {@link RouteTable}: what a path answers to one method.
 *
 * @param description what a call does, in one line of Markdown
 * @param parameters the parameters of the query that the call knows
 * @param statuses those that it answers, besides the ones that any call may answer
 * @param permission what the caller has to be allowed
 * @param isStream whether it answers with a stream of events, which does not end by itself
 * @param isLongRunning whether its duration depends on the amount of data, so that it has no
 *     timeout
 */
record Route(
    HttpMethod method,
    PathTemplate path,
    String description,
    List<String> parameters,
    List<Integer> statuses,
    Permission permission,
    boolean isStream,
    boolean isLongRunning,
    Handler handler) {

  /** Answers a request that the path matches. */
  interface Handler {
    CompletionStage<Response> answer(Resources resources, Request request);
  }

  /** The method, and {@code HEAD} beside a {@code GET} that ends (RFC 9110, section 9.3.2). */
  List<HttpMethod> methods() {
    return method.equals(HttpMethod.GET) && !isStream
        ? List.of(HttpMethod.GET, HttpMethod.HEAD)
        : List.of(method);
  }
}
