package io.kringle.http.route;

import io.kringle.http.model.Parameter;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An HTTP endpoint: maps a method and a path to a handler. Dispatch, access control, parameter
 * checks, the OpenAPI document and the table in {@code docs/reference/http.md} all derive from the
 * routes.
 *
 * @param id the {@code operationId}, after which generated clients name their method
 * @param description one line of Markdown
 * @param statuses the response statuses, besides {@link #COMMON_STATUSES}
 * @param streamGauge present if the response is an event stream; names the gauge of open streams
 * @param isLongRunning whether the duration depends on the amount of data, so that no timeout
 *     applies
 * @param isAudited whether each request is written to the audit log
 */
public record Route(
    String id,
    HttpMethod method,
    PathTemplate path,
    String description,
    Signature signature,
    List<Integer> statuses,
    Permission permission,
    Optional<String> streamGauge,
    boolean isLongRunning,
    boolean isAudited,
    Function<Request, CompletionStage<Response>> handler) {
  /** The statuses that any route may return. */
  public static final List<Integer> COMMON_STATUSES =
      List.of(400, 401, 403, 414, 417, 429, 500, 503, 504);

  /** Returns the names of the query parameters that the route accepts. */
  public List<String> parameters() {
    return signature.query().stream().map(Parameter::name).toList();
  }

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
