package io.kringle.http.route;

import java.util.List;

/**
 * Contributes routes to the HTTP gateway, which finds providers with {@link
 * java.util.ServiceLoader}.
 */
public interface RouteProvider {
  /** Returns the routes, in the order in which the documentation lists them. */
  List<Route> routes();
}
