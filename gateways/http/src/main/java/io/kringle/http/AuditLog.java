package io.kringle.http;

import io.kringle.auth.Role;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each administrative request to {@code io.kringle.audit}, with its status, token and address.
 */
final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.kringle.audit");

  private AuditLog() {}

  /** Returns whether a route changes something and requires the role {@code admin}. */
  static boolean concerns(Route route) {
    return route.permission().roles().contains(Role.ADMIN)
        && !route.method().equals(HttpMethod.GET);
  }

  static Response record(Route route, Request request, Response response) {
    LOG.info(
        "{} {}{} status={}{} token={} name={} address={}",
        route.method().name(),
        printable(request.path().toString()),
        parameters(route, request.query()),
        response.status(),
        response.header("Location").map(location -> " created=" + location).orElse(""),
        request.caller().id(),
        request.caller().name(),
        request.from().getHostAddress());
    return response;
  }

  /** Logs only known parameters: an unknown one might be a misplaced secret. */
  private static String parameters(Route route, Parameters query) {
    String known =
        route.parameters().stream()
            .flatMap(name -> query.text(name).map(value -> name + "=" + value).stream())
            .collect(Collectors.joining("&"));
    return known.isEmpty() ? "" : "?" + printable(known);
  }

  /** Masks characters that could forge another line or field. */
  private static String printable(String text) {
    return text.replaceAll("[^!-~]", "?");
  }
}
