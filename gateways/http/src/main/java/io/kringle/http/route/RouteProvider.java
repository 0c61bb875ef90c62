package io.kringle.http.route;

import java.util.List;

/**
 * Contributes routes to the HTTP gateway, which finds providers with {@link
 * java.util.ServiceLoader}.
 */
public interface RouteProvider {
  /** Returns the name under which the OpenAPI document groups the routes, such as {@code store}. */
  String tag();

  /** Returns the routes, in the order in which the documentation lists them. */
  List<Route> routes();
}
