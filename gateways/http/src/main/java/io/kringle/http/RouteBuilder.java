package io.kringle.http;

import io.kringle.auth.Role;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Writes a row of {@link RouteTable}; {@link #by} ends it. */
final class RouteBuilder {
  private final HttpMethod method;
  private final PathTemplate path;
  private final boolean isStream;
  private boolean isLongRunning;
  private String does = "";
  private List<String> parameters = List.of();
  private List<Integer> statuses = List.of();
  private Optional<Permission> need = Optional.empty();

  private RouteBuilder(HttpMethod method, String path, boolean isStream) {
    this.method = method;
    this.path = new PathTemplate(path);
    this.isStream = isStream;
  }

  /** Reads something. {@code HEAD} is answered as well. */
  static RouteBuilder get(String path) {
    return new RouteBuilder(HttpMethod.GET, path, false);
  }

  /** A {@code GET} that opens a stream of events. */
  static RouteBuilder stream(String path) {
    return new RouteBuilder(HttpMethod.GET, path, true);
  }

  static RouteBuilder put(String path) {
    return new RouteBuilder(HttpMethod.PUT, path, false);
  }

  static RouteBuilder post(String path) {
    return new RouteBuilder(HttpMethod.POST, path, false);
  }

  static RouteBuilder delete(String path) {
    return new RouteBuilder(HttpMethod.DELETE, path, false);
  }

  RouteBuilder does(String line) {
    does = line;
    return this;
  }

  /** Where the node needs tokens: one with a role, and for the names that the call is about. */
  RouteBuilder needs(Scope scope, Role... oneOf) {
    if (Scope.requiredBy(path).filter(required -> required != scope).isPresent()) {
      throw new IllegalArgumentException(path + " must check the name in its path, not " + scope);
    }
    need = Optional.of(new Permission(List.of(oneOf), scope));
    return this;
  }

  /** Any caller may do this, without a token. */
  RouteBuilder needsNothing() {
    need = Optional.of(Permission.NOTHING);
    return this;
  }

  /** Exempts the route from the response timeout. Its handler must fail if it makes no progress. */
  RouteBuilder longRunning() {
    isLongRunning = true;
    return this;
  }

  RouteBuilder parameters(String... names) {
    parameters = List.of(names);
    return this;
  }

  RouteBuilder answers(int... codes) {
    statuses = IntStream.of(codes).boxed().toList();
    return this;
  }

  /** A handler method of a resource, for a path without names. */
  interface Plain<R> {
    CompletionStage<Response> answer(R resource, Request request);
  }

  /** The same for a path with one name. */
  interface OfOne<R> {
    CompletionStage<Response> answer(R resource, Request request, String name);
  }

  /** The same for a path with two names, in their order. */
  interface OfTwo<R> {
    CompletionStage<Response> answer(R resource, Request request, String first, String second);
  }

  <R> Route by(Function<Resources, R> resource, Plain<R> handler) {
    return build(0, (all, request) -> handler.answer(resource.apply(all), request));
  }

  <R> Route by(Function<Resources, R> resource, OfOne<R> handler) {
    return build(
        1,
        (all, request) ->
            handler.answer(resource.apply(all), request, path.name(0, request.path())));
  }

  <R> Route by(Function<Resources, R> resource, OfTwo<R> handler) {
    return build(
        2,
        (all, request) ->
            handler.answer(
                resource.apply(all),
                request,
                path.name(0, request.path()),
                path.name(1, request.path())));
  }

  private Route build(int names, Route.Handler handler) {
    if (path.names() != names) {
      throw new IllegalArgumentException(
          path + " has " + path.names() + " names, and its handler takes " + names);
    }
    Permission needed =
        need.orElseThrow(() -> new IllegalArgumentException(path + " does not say what it needs"));
    return new Route(
        method, path, does, parameters, statuses, needed, isStream, isLongRunning, handler);
  }
}
