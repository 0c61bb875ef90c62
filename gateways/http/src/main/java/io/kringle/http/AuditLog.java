package io.kringle.http;

import io.kringle.auth.Tokens;
import io.kringle.common.io.Logs;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestPath;
import io.kringle.http.route.Route;
import io.kringle.http.server.Response;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Logs each audited request to {@code io.kringle.audit}, with its status, token and address. */
final class AuditLog {
  private static final Logger LOG = Logs.get("io.kringle.audit");

  private AuditLog() {}

  static Response record(Route route, Request request, Response response) {
    LOG.info(
        "{} {}{} status={}{} token={} name={} address={}",
        route.method().name(),
        printable(path(request.path())),
        parameters(route, request.query()),
        response.status(),
        response.header("Location").map(location -> " created=" + location).orElse(""),
        request.caller().id(),
        printable(request.caller().name()),
        request.from().getHostAddress());
    return response;
  }

  /** Masks tokens, however they are encoded, and all but an id where a token is expected. */
  private static String path(RequestPath path) {
    String[] segments = path.toString().substring(1).split("/", -1);
    for (int i = 0; i < segments.length; i++) {
      String decoded = path.segment(i);
      String redacted = Tokens.redact(decoded);
      if (i == 2 && path.segment(1).equals("tokens")) {
        segments[i] = Tokens.idOf(decoded).orElse("***");
      } else if (!redacted.equals(decoded)) {
        segments[i] = redacted;
      }
    }
    return "/" + String.join("/", segments);
  }

  /** Logs only known parameters: an unknown one might be a misplaced secret. */
  private static String parameters(Route route, Parameters query) {
    String known =
        route.parameters().stream()
            .flatMap(
                name -> query.text(name).map(value -> name + "=" + Tokens.redact(value)).stream())
            .collect(Collectors.joining("&"));
    return known.isEmpty() ? "" : "?" + printable(known);
  }

  /** Masks characters that could forge another line or field. */
  private static String printable(String text) {
    return text.replaceAll("[^!-~]", "?");
  }
}
