package io.kringle.http;

import io.kringle.auth.Role;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A line for each administrative act, in the logger {@code io.kringle.audit}: which call, what came
 * of it, and which token and address it came from.
 */
final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.kringle.audit");

  private AuditLog() {}

  /** Whether a call is an administrative act: it changes something, and needs the role for that. */
  static boolean concerns(Route route) {
    return route.permission().roles().contains(Role.ADMIN)
        && !route.method().equals(HttpMethod.GET);
  }

  /** Writes the line of a call that has been answered; returns the answer. */
  static Response record(Route route, Request request, Response answer) {
    LOG.info(
        "{} {}{} status={}{} token={} name={} address={}",
        route.method().name(),
        printable(request.path().toString()),
        parameters(route, request.query()),
        answer.status(),
        answer.header("Location").map(made -> " made=" + made).orElse(""),
        request.caller().id(),
        request.caller().name(),
        request.from().getHostAddress());
    return answer;
  }

  /** Those that the call knows: another might be a secret in the wrong place. */
  private static String parameters(Route route, Parameters query) {
    String known =
        route.parameters().stream()
            .flatMap(name -> query.text(name).map(value -> name + "=" + value).stream())
            .collect(Collectors.joining("&"));
    return known.isEmpty() ? "" : "?" + printable(known);
  }

  /** Without what would make another line or field of it. */
  private static String printable(String text) {
    return text.replaceAll("[^!-~]", "?");
  }
}
