package io.kringle.http.route;

import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Maps a method and a path to a handler. Dispatch, access control, parameter checks and the table
 * in {@code docs/http.md} all derive from the routes.
 *
 * @param description one line of Markdown
 * @param parameters the query parameters that the route accepts
 * @param statuses the response statuses, besides those that any route may return
 * @param streamGauge present if the response is an event stream; names the gauge of open streams
 * @param isLongRunning whether the duration depends on the amount of data, so that no timeout
 *     applies
 */
public record Route(
    HttpMethod method,
    PathTemplate path,
    String description,
    List<String> parameters,
    List<Integer> statuses,
    Permission permission,
    Optional<String> streamGauge,
    boolean isLongRunning,
    Function<Request, CompletionStage<Response>> handler) {
  /** Returns whether the response is an event stream, which does not end by itself. */
  public boolean isStream() {
    return streamGauge.isPresent();
  }

  /** Returns the method, plus {@code HEAD} for a finite {@code GET} (RFC 9110, section 9.3.2). */
  public List<HttpMethod> methods() {
    return method.equals(HttpMethod.GET) && !isStream()
        ? List.of(HttpMethod.GET, HttpMethod.HEAD)
        : List.of(method);
  }
}
