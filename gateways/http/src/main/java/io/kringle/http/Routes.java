package io.kringle.http;

import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Finds the route of a request, and has it answer. */
final class Routes {
  private final PathTree paths = new PathTree();

  /**
   * Of a table.
   *
   * @throws IllegalArgumentException if a request could be for two rows of it
   */
  Routes(List<Route> table) {
    table.forEach(paths::add);
  }

  /**
   * The answer of a request's route.
   *
   * @throws Problem.Refusal 400 if that does not know a parameter, 403 for a stream that a web page
   *     must not open
   */
  static CompletionStage<Response> answer(Route route, Resources resources, Request request) {
    request.query().refuseOthers(route.parameters());
    if (route.isStream()) {
      BrowserRules.checkStream(request.http());
    }
    return route.handler().answer(resources, request);
  }

  /** The route of a method and a path; a refusal, 404 or 405, if there is none. */
  Route find(HttpMethod method, RequestPath path) {
    List<Route> here = paths.find(path);
    for (Route route : here) {
      if (route.methods().contains(method)) {
        return route;
      }
    }
    if (here.isEmpty()) {
      throw new Problem.Refusal(404, "there is nothing at " + path + ": " + paths.hint(path));
    }
    String allowed = allowed(here);
    throw new Problem.Refusal(405, "allowed here: " + allowed, "Allow", allowed);
  }

  private static String allowed(List<Route> here) {
    return here.stream()
        .flatMap(route -> route.methods().stream())
        .map(HttpMethod::name)
        .collect(Collectors.joining(", "));
  }
}
