package io.kringle.http.route;

import io.kringle.auth.Role;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Defines an HTTP route and who may call it. The caller's token must have the given role and cover
 * the variable for which the {@linkplain PathTemplate path} declares a scope. Without one, it must
 * cover the whole ring, unless {@link #scope} is called.
 */
public final class RouteBuilder {
  private final HttpMethod method;
  private final PathTemplate path;
  private final String description;
  private Permission permission;
  private Optional<String> streamGauge = Optional.empty();
  private boolean isLongRunning;
  private List<String> parameters = List.of();
  private List<Integer> statuses = List.of(200);

  private RouteBuilder(HttpMethod method, String path, Role role, String description) {
    this.method = method;
    this.path = new PathTemplate(path);
    this.description = description;
    permission = new Permission(List.of(role), this.path.scope().orElse(Scope.RING));
  }

  public static RouteBuilder get(String path, Role role, String description) {
    return new RouteBuilder(HttpMethod.GET, path, role, description);
  }

  public static RouteBuilder put(String path, Role role, String description) {
    return new RouteBuilder(HttpMethod.PUT, path, role, description);
  }

  public static RouteBuilder post(String path, Role role, String description) {
    return new RouteBuilder(HttpMethod.POST, path, role, description);
  }

  public static RouteBuilder delete(String path, Role role, String description) {
    return new RouteBuilder(HttpMethod.DELETE, path, role, description);
  }

  /**
   * Sets the scope of a route whose path names no user data.
   *
   * @param alternatives other roles that also grant access
   */
  public RouteBuilder scope(Scope scope, Role... alternatives) {
    return permission(
        new Permission(
            Stream.concat(permission.roles().stream(), Stream.of(alternatives)).toList(), scope));
  }

  /** Admits callers without a token. */
  public RouteBuilder anonymous() {
    return permission(Permission.NONE);
  }

  private RouteBuilder permission(Permission required) {
    if (path.scope().isPresent()) {
      throw new IllegalArgumentException(
          path
              + " has a key or name in its path, but declares no check that the token may access"
              + " it");
    }
    permission = required;
    return this;
  }

  /** Marks the response as an event stream, and names the gauge that counts the open streams. */
  public RouteBuilder events(String gauge) {
    streamGauge = Optional.of(gauge);
    return this;
  }

  /** Exempts the route from the response timeout. Its handler must fail if it makes no progress. */
  public RouteBuilder longRunning() {
    isLongRunning = true;
    return this;
  }

  /** Sets the query parameters. Any other parameter is rejected. */
  public RouteBuilder parameters(String... names) {
    return parameters(List.of(names));
  }

  public RouteBuilder parameters(List<String> names) {
    parameters = names;
    return this;
  }

  /** Sets the documented response statuses. Default: 200. */
  public RouteBuilder statuses(Integer... codes) {
    statuses = List.of(codes);
    return this;
  }

  /** Handles a path without variables. */
  public interface Handler0 {
    CompletionStage<Response> handle(Request request);
  }

  /** Handles a path with one variable. */
  public interface Handler1 {
    CompletionStage<Response> handle(Request request, String first);
  }

  /** Handles a path with two variables. */
  public interface Handler2 {
    CompletionStage<Response> handle(Request request, String first, String second);
  }

  public Route to(Handler0 handler) {
    return build(0, handler::handle);
  }

  public Route to(Handler1 handler) {
    return build(1, request -> handler.handle(request, path.variable(0, request.path())));
  }

  public Route to(Handler2 handler) {
    return build(
        2,
        request ->
            handler.handle(
                request, path.variable(0, request.path()), path.variable(1, request.path())));
  }

  private Route build(int variables, Function<Request, CompletionStage<Response>> handler) {
    if (path.variableCount() != variables) {
      throw new IllegalArgumentException(
          path + " has " + path.variableCount() + " variables, but its handler takes " + variables);
    }
    return new Route(
        method,
        path,
        description,
        parameters,
        statuses,
        permission,
        streamGauge,
        isLongRunning,
        handler);
  }
}
