package io.kringle.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.http.route.ContentType;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RequestPath;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Protects the node from cross-site requests. On the loopback address a node usually requires no
 * tokens, so any page in a local browser could reach it. Allowed origins get CORS headers (Fetch
 * standard, section 3.2); other origins are rejected. Non-browser clients send neither {@code
 * Origin} nor {@code Sec-Fetch-Site}, and are not affected.
 */
final class BrowserRules {
  /** A browser sends this header only if the node has allowed the page to. Its value is ignored. */
  static final String REQUEST = "Kringle-Request";

  private static final String ORIGIN = "Origin";
  private static final String SITE = "Sec-Fetch-Site";

  /** The types that a page may send without a preflight request (Fetch standard, section 2.2.2). */
  private static final List<String> FORMS =
      List.of("application/x-www-form-urlencoded", "multipart/form-data", "text/plain");

  private static final List<HttpMethod> WITH_BODY =
      List.of(HttpMethod.POST, HttpMethod.PUT, HttpMethod.PATCH);

  private final HostNames hosts;
  private final String scheme;
  private final Set<String> origins = new TreeSet<>();

  /**
   * Creates the rules.
   *
   * @param scheme {@code http://} or {@code https://}
   * @param origins the allowed origins, such as {@code https://console.example}
   */
  BrowserRules(HostNames hosts, String scheme, Collection<String> origins) {
    this.hosts = hosts;
    this.scheme = scheme;
    origins.forEach(origin -> this.origins.add(origin.toLowerCase(Locale.ROOT)));
  }

  /** Rejects, with 403, a request that may come from a disallowed page. */
  void check(HttpRequest request) {
    Optional<String> host = host(request);
    host.map(HostNames::name).ifPresent(this::requireKnown);
    for (String origin : request.headers().getAll(ORIGIN)) {
      if (!isAllowed(origin, host)) {
        throw new ProblemException(
            403,
            "the origin '%s' is not allowed; add it to kringle.http-gateway.allowed-origins"
                .formatted(origin));
      }
    }
    if (isOfBrowser(request) && WITH_BODY.contains(request.method()) && canBeForm(request)) {
      throw new ProblemException(
          403,
          "rejected as a possible cross-site request: use another Content-Type, such as"
              + " application/json, or add the header "
              + REQUEST
              + ": 1");
    }
  }

  /** Rejects a missing or ambiguous {@code Host} with 400 (RFC 9112, section 3.2). */
  private static Optional<String> host(HttpRequest request) {
    List<String> hosts = request.headers().getAll("Host");
    boolean isOld = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (hosts.size() > 1 || (hosts.isEmpty() && !isOld)) {
      throw badRequest("a request must have one Host header (RFC 9112, section 3.2)");
    }
    Optional<String> host = hosts.stream().findFirst();
    Optional<String> target = RequestPath.authority(request.uri());
    if (host.isPresent() && !target.map(host.get()::equalsIgnoreCase).orElse(true)) {
      throw badRequest("the request target does not match the Host header");
    }
    return host;
  }

  private void requireKnown(String name) {
    if (!hosts.isKnown(name)) {
      throw new ProblemException(
          403,
          "the host '" + name + "' is not allowed; add it to kringle.http-gateway.allowed-hosts");
    }
  }

  /**
   * Rejects, with 403, a cross-site request for a stream that has no origin. Any page can request a
   * stream as an image source, and would then consume messages meant for others.
   */
  static void checkStream(HttpRequest request) {
    String site = request.headers().get(SITE, "none");
    if (!site.equals("same-origin")
        && !site.equals("none")
        && !request.headers().contains(ORIGIN)) {
      throw new ProblemException(403, "a cross-site stream request must have an Origin header");
    }
  }

  /** Returns the response to a CORS preflight request; empty for any other request. */
  static Optional<Response> preflight(HttpRequest request) {
    HttpHeaders headers = request.headers();
    boolean isPreflight =
        request.method().equals(HttpMethod.OPTIONS)
            && headers.contains(ORIGIN)
            && headers.contains("Access-Control-Request-Method");
    return isPreflight
        ? Optional.of(
            Response.of(204)
                .header("Access-Control-Allow-Methods", "GET, HEAD, PUT, POST, DELETE")
                .header(
                    "Access-Control-Allow-Headers",
                    "Authorization, Content-Type, If-Match, If-None-Match, Idempotency-Key,"
                        + " Kringle-Fence, Kringle-Headers, Kringle-Program, Kringle-Results,"
                        + " Last-Event-ID,"
                        + " Cache-Control, Range, If-Range, traceparent, tracestate, baggage, "
                        + REQUEST)
                .header("Access-Control-Max-Age", "600"))
        : Optional.empty();
  }

  Response addHeaders(HttpRequest request, Response response) {
    harden(response);
    List<String> origin = request.headers().getAll(ORIGIN);
    Optional<String> host = Optional.ofNullable(request.headers().get("Host"));
    return origin.size() == 1 && isAllowed(origin.get(0), host)
        ? response
            .header("Access-Control-Allow-Origin", origin.get(0))
            .header(
                "Access-Control-Expose-Headers",
                "Accept-Ranges, Allow, Content-Range, ETag, Kringle-Fence, Kringle-Read,"
                    + " Retry-After")
        : response;
  }

  /**
   * Makes browsers trust the content type, and cache the response by origin. The resource policy
   * keeps another page from embedding it, as a script or an image; it does not affect CORS.
   */
  static Response harden(Response response) {
    return response
        .header("X-Content-Type-Options", "nosniff")
        .header("Cross-Origin-Resource-Policy", "same-origin")
        .header("Vary", ORIGIN);
  }

  private boolean isAllowed(String origin, Optional<String> host) {
    String lower = origin.toLowerCase(Locale.ROOT);
    return origins.contains(lower)
        || host.map(here -> scheme + here.toLowerCase(Locale.ROOT))
            .filter(lower::equals)
            .isPresent();
  }

  private static boolean isOfBrowser(HttpRequest request) {
    return request.headers().contains(ORIGIN) || request.headers().contains(SITE);
  }

  private static boolean canBeForm(HttpRequest request) {
    boolean isForm =
        ContentType.of(request).map(BrowserRules::essence).map(FORMS::contains).orElse(true);
    return isForm && !request.headers().contains(REQUEST);
  }

  private static String essence(String type) {
    return type.split(";", -1)[0].strip().toLowerCase(Locale.ROOT);
  }
}
