package io.kringle.http.route;

import io.kringle.common.access.Role;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.Parameter;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Defines an HTTP route and who may call it. The caller's token must have the given role and cover
 * the variable for which the {@linkplain PathTemplate path} declares a scope. Without one, it must
 * cover the whole ring, unless {@link #scope} is called.
 *
 * <p>The {@code id} of a route is its {@code operationId} in the OpenAPI document, such as {@code
 * getRecord}. It must be unique, and changing it breaks generated clients.
 */
public final class RouteBuilder {
  private final String id;
  private final HttpMethod method;
  private final PathTemplate path;
  private final String description;
  private Permission permission;
  private Optional<String> streamGauge = Optional.empty();
  private boolean isLongRunning;
  private boolean isAudited;
  private List<Parameter> variables = List.of();
  private List<Parameter> parameters = List.of();
  private List<Parameter> headers = List.of();
  private Body requestBody = Body.NONE;
  private final Map<Integer, List<Body>> responses = new HashMap<>();
  private List<String> responseHeaders = List.of();
  private Map<String, Body> events = Map.of();
  private List<Integer> statuses = List.of(200);

  private RouteBuilder(String id, HttpMethod method, String path, Role role, String description) {
    this.id = id;
    this.method = method;
    this.path = new PathTemplate(path);
    this.description = description;
    permission = new Permission(List.of(role), this.path.scope().orElse(Scope.RING));
    isAudited = role == Role.ADMIN && !method.equals(HttpMethod.GET);
  }

  public static RouteBuilder get(String id, String path, Role role, String description) {
    return new RouteBuilder(id, HttpMethod.GET, path, role, description);
  }

  public static RouteBuilder put(String id, String path, Role role, String description) {
    return new RouteBuilder(id, HttpMethod.PUT, path, role, description);
  }

  public static RouteBuilder post(String id, String path, Role role, String description) {
    return new RouteBuilder(id, HttpMethod.POST, path, role, description);
  }

  public static RouteBuilder delete(String id, String path, Role role, String description) {
    return new RouteBuilder(id, HttpMethod.DELETE, path, role, description);
  }

  /**
   * Sets the scope of a route whose path names no user data.
   *
   * @param alternatives other roles that also grant access
   */
  public RouteBuilder scope(Scope scope, Role... alternatives) {
    Stream.of(alternatives).forEach(this::or);
    return permission(new Permission(permission.roles(), scope));
  }

  /** Admits a further role. The handler must check which role a request needs. */
  public RouteBuilder or(Role alternative) {
    List<Role> roles = Stream.concat(permission.roles().stream(), Stream.of(alternative)).toList();
    permission = new Permission(roles, permission.scope());
    return this;
  }

  /** Writes each request to the audit log, like every change that needs the role admin. */
  public RouteBuilder audited() {
    isAudited = true;
    return this;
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

  /**
   * Marks the response as an event stream.
   *
   * @param gauge the name of the gauge that counts the open streams
   * @param types the format of the data of each event type
   */
  public RouteBuilder events(String gauge, Map<String, Body> types) {
    streamGauge = Optional.of(gauge);
    events = new TreeMap<>(types);
    events.putIfAbsent(EndedJson.TYPE, Body.json(EndedJson.class));
    return returns(Body.EVENTS, 200);
  }

  /** Exempts the route from the response timeout. Its handler must fail if it makes no progress. */
  public RouteBuilder longRunning() {
    isLongRunning = true;
    return this;
  }

  /** Sets the query parameters. Any other parameter is rejected. */
  public RouteBuilder parameters(Parameter... query) {
    return parameters(List.of(query));
  }

  public RouteBuilder parameters(List<Parameter> query) {
    parameters = query;
    return this;
  }

  /** Declares the types of the path variables that are not text. */
  public RouteBuilder variables(Parameter... typed) {
    variables = List.of(typed);
    return this;
  }

  /** Declares the request headers that the handler reads. */
  public RouteBuilder headers(Parameter... read) {
    headers = List.of(read);
    return this;
  }

  /**
   * Declares that the handler reads {@link Request#messageHeaders}, and further request headers.
   */
  public RouteBuilder messageHeaders(Parameter... others) {
    headers = Stream.concat(Stream.of(others), MessageHeaders.PARAMETERS.stream()).toList();
    return this;
  }

  /** Declares the response headers that the handler may set. */
  public RouteBuilder responseHeaders(String... names) {
    responseHeaders = List.of(names);
    return this;
  }

  /** Declares the record into which the handler parses the JSON request body. */
  public RouteBuilder accepts(Class<? extends Record> type) {
    return accepts(Body.json(type));
  }

  /** Declares the format of the request body. */
  public RouteBuilder accepts(Body body) {
    requestBody = body;
    return this;
  }

  /** Declares the record that the handler sends as JSON with status 200. */
  public RouteBuilder returns(Class<? extends Record> type) {
    return returns(Body.json(type), 200);
  }

  /**
   * Adds a format of the response body. Every successful status except 204 needs one, if only
   * {@link Body#NONE}.
   */
  public RouteBuilder returns(Body body, int... codes) {
    for (int code : codes) {
      responses.computeIfAbsent(code, _ -> new ArrayList<>()).add(body);
    }
    return this;
  }

  /** Sets the documented response statuses. Default: 200. */
  public RouteBuilder statuses(Integer... codes) {
    statuses = List.of(codes);
    return this;
  }

  /** Handles a path with two variables. */
  public interface Handler2 {
    CompletionStage<Response> handle(Request request, String first, String second);
  }

  public Route to(Function<Request, CompletionStage<Response>> handler) {
    return build(0, handler);
  }

  public Route to(BiFunction<Request, String, CompletionStage<Response>> handler) {
    return build(1, request -> handler.apply(request, path.variable(0, request.path())));
  }

  public Route to(Handler2 handler) {
    return build(
        2,
        request ->
            handler.handle(
                request, path.variable(0, request.path()), path.variable(1, request.path())));
  }

  private Route build(int arity, Function<Request, CompletionStage<Response>> handler) {
    if (path.variableCount() != arity) {
      throw new IllegalArgumentException(
          path + " has " + path.variableCount() + " variables, but its handler takes " + arity);
    }
    return new Route(
        id,
        method,
        path,
        description,
        new Signature(
            variables,
            parameters,
            headers,
            requestBody,
            Map.copyOf(responses),
            responseHeaders,
            events),
        statuses,
        permission,
        streamGauge,
        isLongRunning,
        isAudited,
        handler);
  }
}
