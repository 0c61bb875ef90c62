package io.kringle.http;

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
 * Protects the node from web pages. On the loopback address a node usually needs no tokens, and a
 * browser reaches it there, and with the browser every page that it shows. Pages of allowed origins
 * get the headers of CORS (Fetch standard, section 3.2); others are refused. Other clients send
 * neither {@code Origin} nor {@code Sec-Fetch-Site}, and are not affected.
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
   * The rules of a node.
   *
   * @param scheme how the addresses of the node's own pages begin
   * @param origins the allowed ones, such as {@code https://console.example}
   */
  BrowserRules(HostNames hosts, String scheme, Collection<String> origins) {
    this.hosts = hosts;
    this.scheme = scheme;
    origins.forEach(origin -> this.origins.add(origin.toLowerCase(Locale.ROOT)));
  }

  /** Refuses, 403, a request that may come from a page that is not allowed. */
  void check(HttpRequest request) {
    Optional<String> host = host(request);
    host.map(HostNames::name).ifPresent(this::requireKnown);
    for (String origin : request.headers().getAll(ORIGIN)) {
      if (!isAllowed(origin, host)) {
        throw new Problem.Refusal(
            403,
            "pages of '"
                + origin
                + "' may not use this node; kringle.http-gateway.allowed-origins can allow it");
      }
    }
    if (isOfBrowser(request) && WITH_BODY.contains(request.method()) && canBeForm(request)) {
      throw new Problem.Refusal(
          403,
          "any page can make a browser send this; use another Content-Type, such as"
              + " application/json, or add the header "
              + REQUEST
              + ": 1");
    }
  }

  /** The {@code Host}; a refusal, 400, where it is missing or not clear (RFC 9112, section 3.2). */
  private static Optional<String> host(HttpRequest request) {
    List<String> hosts = request.headers().getAll("Host");
    boolean isOld = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (hosts.size() > 1 || (hosts.isEmpty() && !isOld)) {
      throw new Problem.Refusal(400, "a request has one Host (RFC 9112, section 3.2)");
    }
    Optional<String> host = hosts.stream().findFirst();
    Optional<String> target = RequestPath.authority(request.uri());
    if (host.isPresent() && !target.map(host.get()::equalsIgnoreCase).orElse(true)) {
      throw new Problem.Refusal(400, "the request is for another host than its Host says");
    }
    return host;
  }

  private void requireKnown(String name) {
    if (!hosts.isKnown(name)) {
      throw new Problem.Refusal(
          403,
          "'" + name + "' is no name of this node; kringle.http-gateway.allowed-hosts can add it");
    }
  }

  /**
   * Refuses, 403, a stream to a page of another site without an origin. Any page can request one as
   * the source of an image, and a subscriber may take messages that others should get.
   */
  static void checkStream(HttpRequest request) {
    Optional<String> site = Optional.ofNullable(request.headers().get(SITE));
    if (site.filter(BrowserRules::isOtherSite).isPresent() && !request.headers().contains(ORIGIN)) {
      throw new Problem.Refusal(403, "a page of another site needs an Origin to subscribe");
    }
  }

  private static boolean isOtherSite(String site) {
    return !site.equals("same-origin") && !site.equals("none");
  }

  /** The answer to a preflight request, by which a browser asks what a page may send. */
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
                        + " Last-Event-ID, Cache-Control, "
                        + REQUEST)
                .header("Access-Control-Max-Age", "600"))
        : Optional.empty();
  }

  /** Adds the headers that browsers need. */
  Response addHeaders(HttpRequest request, Response answer) {
    harden(answer);
    List<String> origin = request.headers().getAll(ORIGIN);
    Optional<String> host = Optional.ofNullable(request.headers().get("Host"));
    return origin.size() == 1 && isAllowed(origin.get(0), host)
        ? answer
            .header("Access-Control-Allow-Origin", origin.get(0))
            .header("Access-Control-Expose-Headers", "Allow, ETag, Kringle-Read, Retry-After")
        : answer;
  }

  /** Adds the headers of every answer: browsers trust its type, and cache it by origin. */
  static Response harden(Response answer) {
    return answer.header("X-Content-Type-Options", "nosniff").header("Vary", ORIGIN);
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
        ContentType.of(request).map(ContentType::essence).map(FORMS::contains).orElse(true);
    return isForm && !request.headers().contains(REQUEST);
  }
}
