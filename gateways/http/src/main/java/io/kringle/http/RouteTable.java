package io.kringle.http;

import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RequestPath;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Collectors;

/** Finds the route of a request among the routes of all {@link RouteProvider}s. */
public final class RouteTable {
  /** The providers on the class path, ordered by their class names. */
  public static final List<RouteProvider> PROVIDERS =
      ServiceLoader.load(RouteProvider.class, RouteProvider.class.getClassLoader()).stream()
          .sorted(Comparator.comparing(provider -> provider.type().getName()))
          .map(ServiceLoader.Provider::get)
          .toList();

  /** The routes of all providers. */
  public static final List<Route> ROUTES =
      PROVIDERS.stream().flatMap(provider -> provider.routes().stream()).toList();

  private final PathTree paths = new PathTree("");

  /** Throws {@link IllegalArgumentException} if a request could match two routes. */
  public RouteTable(List<Route> routes) {
    routes.forEach(paths::add);
  }

  /**
   * Returns the route of a method and a path; rejects the request with 404 or 405 if none matches.
   */
  public Route find(HttpMethod method, RequestPath path) {
    List<Route> matches = paths.find(path);
    for (Route route : matches) {
      if (route.methods().contains(method)) {
        return route;
      }
    }
    if (matches.isEmpty()) {
      throw ProblemException.named(
          404, "no-route", "no route matches " + path + ": " + paths.hint(path));
    }
    String allowed =
        matches.stream()
            .flatMap(route -> route.methods().stream())
            .map(HttpMethod::name)
            .collect(Collectors.joining(", "));
    throw new ProblemException(405, "allowed methods: " + allowed).header("Allow", allowed);
  }
}
