package io.kringle.http;

import io.kringle.http.route.Route;
import io.kringle.http.server.Response;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Records request latency by method, route and status. Unknown methods and routes are tagged {@code
 * other}, so that clients cannot create time series. Thread-safe.
 */
final class RequestTimer {
  private static final String OTHER = "other";
  private static final String VERSION = "/v1/";

  private final MeterRegistry meters;
  private final Set<HttpMethod> methods = new HashSet<>();

  /** The segments that follow {@code /v1/}. */
  private final Set<String> routes = new HashSet<>();

  /** Cached, because a registry lookup takes longer than a request. */
  private final Map<Series, Timer> timers = new ConcurrentHashMap<>();

  private record Series(String method, String route, int status) {}

  RequestTimer(MeterRegistry meters, List<Route> table) {
    this.meters = meters;
    for (Route route : table) {
      methods.addAll(route.methods());
      List<String> segments = route.path().segments();
      if (segments.get(0).equals("v1")) {
        routes.add(segments.get(1));
      }
    }
  }

  void record(HttpRequest request, Response response, long nanos) {
    HttpMethod method = request.method();
    timers
        .computeIfAbsent(
            new Series(
                methods.contains(method) ? method.name() : OTHER,
                route(request.uri()),
                response.status()),
            this::timer)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(Series of) {
    return meters.timer(
        "kringle.http.requests",
        "method",
        of.method(),
        "route",
        of.route(),
        "status",
        String.valueOf(of.status()));
  }

  private String route(String uri) {
    if (!uri.startsWith(VERSION)) {
      return OTHER;
    }
    int end = VERSION.length();
    while (end < uri.length() && uri.charAt(end) != '/' && uri.charAt(end) != '?') {
      end++;
    }
    String segment = uri.substring(VERSION.length(), end);
    return routes.contains(segment) ? segment : OTHER;
  }
}
