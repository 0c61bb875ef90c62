package io.kringle.http.admin;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.DurationText;
import io.kringle.Names;
import io.kringle.auth.IssuedToken;
import io.kringle.auth.Tokens;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.http.model.TokenJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The HTTP endpoints that describe the caller, and create, list and revoke access tokens. The
 * latter require an administrator without prefixes, so a new token could exceed its creator only in
 * lifetime, which {@link #expiry} prevents.
 */
public final class TokenRoutes implements RouteProvider {
  /** Names appear unescaped in log lines and error messages. */
  private static final String NAME = "[A-Za-z0-9._@:/-]{1,64}";

  private static final Duration MAX_TTL = Duration.ofDays(36_500);

  @Override
  public String tag() {
    return "tokens";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("listTokens", AdminPaths.TOKENS, ADMIN, "lists the [tokens](#tokens) of the ring")
            .parameters(text("after"))
            .returns(TokenJson.Page.class)
            .to(TokenRoutes::list),
        post("createToken", AdminPaths.TOKENS, ADMIN, "creates a token")
            .statuses(201, 413, 415)
            .accepts(TokenJson.Creation.class)
            .returns(Body.json(TokenJson.Description.class), 201)
            .responseHeaders("Location")
            .to(TokenRoutes::create),
        delete(
                "revokeToken",
                AdminPaths.TOKEN,
                ADMIN,
                "revokes a token, and those that it has created")
            .parameters(flag("keep-created"))
            .statuses(204, 404)
            .to(TokenRoutes::revoke),
        get(
                "getCaller",
                "/v1/whoami",
                Role.READ,
                "returns the caller's [roles and prefixes](#tokens)")
            .scope(Scope.HANDLER, Role.WRITE, Role.PUBLISH, Role.WORK, Role.MONITOR)
            .returns(TokenJson.Caller.class)
            .to(TokenRoutes::whoami),
        get(
                "listGateways",
                "/v1/gateways",
                Role.READ,
                "lists the [URLs](#behind-a-proxy) of the members")
            .scope(Scope.HANDLER, Role.WRITE, Role.PUBLISH, Role.WORK, Role.MONITOR)
            .returns(RingJson.Gateways.class)
            .to(request ->
                Responses.ok(request.context().links().urls().thenApply(RingJson.Gateways::new))));
  }

  private static CompletionStage<Response> whoami(Request request) {
    Grant grant = request.caller();
    TokenJson.Caller caller =
        new TokenJson.Caller(
            grant.name(),
            grant.roles().stream().map(Role::toString).toList(),
            grant.keys(),
            grant.topics(),
            grant.expires(),
            grant.equals(Grant.OPEN));
    return CompletableFuture.completedFuture(json(200, caller).header("Cache-Control", "no-store"));
  }

  private static Tokens tokens(Request request) {
    return Tokens.of(request.context().frontend());
  }

  private static CompletionStage<Response> create(Request request) {
    return request
        .readJson(
            TokenJson.Creation.class,
            json -> {
              Instant now = request.node().clock().now();
              Optional<Instant> expires =
                  expiry(request.caller(), json.expires().map(TokenRoutes::ttl), now);
              return tokens(request).issue(grant(json, expires), now, request.caller());
            })
        .thenApply(token ->
            json(201, describe(token.issued(), Optional.of(token.text())))
                .header("Location", AdminPaths.TOKENS + "/" + token.issued().grant().id())
                .header("Cache-Control", "no-store"));
  }

  /** A token with prefixes of only one kind has no access to names of the other kind. */
  private static Grant grant(TokenJson.Creation json, Optional<Instant> expires) {
    if (!json.name().matches(NAME)) {
      throw badRequest("name must have 1 to 64 letters, digits, or characters of . _ @ : / -");
    }
    if (json.roles().isEmpty()) {
      throw badRequest("roles must list one or more of " + Role.names());
    }
    Set<Role> roles = json.roles().stream().map(TokenRoutes::role).collect(Collectors.toSet());
    List<String> keys = json.keys().map(list -> prefixes("keys", list)).orElse(List.of());
    List<String> topics = json.topics().map(list -> prefixes("topics", list)).orElse(List.of());
    return keys.isEmpty() && topics.isEmpty()
        ? new Grant("", json.name(), roles, Grant.ALL, Grant.ALL, expires)
        : new Grant("", json.name(), roles, keys, topics, expires);
  }

  private static Role role(String name) {
    return Role.of(name)
        .orElseThrow(() -> badRequest("unknown role '" + name + "'; known: " + Role.names()));
  }

  /** Only an absent field means no restriction: an empty one is usually a bug in a script. */
  private static List<String> prefixes(String field, List<String> prefixes) {
    if (prefixes.isEmpty() || prefixes.size() > Grant.MAX_PREFIXES || prefixes.contains("")) {
      throw badRequest(
          "%s must list 1 to %d non-empty prefixes; for a token that may access all keys and topics, omit both 'keys' and 'topics'"
              .formatted(field, Grant.MAX_PREFIXES));
    }
    for (String prefix : prefixes) {
      Optional<String> violation = Names.validatePrefix(prefix);
      if (violation.isPresent()) {
        throw badRequest("a prefix in " + field + " " + violation.get());
      }
    }
    return prefixes;
  }

  /** A token never outlives its creator, and inherits the creator's expiry by default. */
  private static Optional<Instant> expiry(Grant creator, Optional<Duration> ttl, Instant now) {
    Optional<Instant> requested = ttl.map(now::plus);
    if (creator.expires().isEmpty()) {
      return requested;
    }
    Instant limit = creator.expires().get();
    if (!limit.isAfter(now) || requested.filter(limit::isBefore).isPresent()) {
      throw new ProblemException(
          403,
          "the token '%s' expires at %s and cannot create a token that expires later"
              .formatted(creator.name(), limit));
    }
    return requested.or(creator::expires);
  }

  private static Duration ttl(String text) {
    return DurationText.parse(text)
        .filter(ttl -> ttl.toMillis() > 0 && ttl.compareTo(MAX_TTL) <= 0)
        .orElseThrow(
            () -> badRequest("expires must be a duration of up to 100 years, such as 90d"));
  }

  private static TokenJson.Description describe(IssuedToken token, Optional<String> secret) {
    Grant grant = token.grant();
    List<String> roles = grant.roles().stream().map(Role::toString).toList();
    return new TokenJson.Description(
        grant.id(),
        grant.name(),
        roles,
        grant.keys(),
        grant.topics(),
        token.created(),
        grant.expires(),
        token.creators(),
        secret);
  }

  private static TokenJson.Page describe(Tokens.Page page) {
    return new TokenJson.Page(
        page.tokens().stream().map(each -> describe(each, Optional.empty())).toList(), page.next());
  }

  private static CompletionStage<Response> list(Request request) {
    return ok(tokens(request).list(request.query().text("after")).thenApply(TokenRoutes::describe));
  }

  /** Takes an id or a whole token. No error quotes more than the id. */
  private static CompletionStage<Response> revoke(Request request, String token) {
    String hint = "; GET /v1/tokens lists all tokens";
    String id =
        Tokens.idOf(token)
            .orElseThrow(() ->
                new ProblemException(404, "this is neither a token nor the id of one" + hint));
    return noContentOr404(
        request.query().flag("keep-created")
            ? tokens(request).revokeAlone(id)
            : tokens(request).revoke(id),
        id.equals("local")
            ? "a node's own token cannot be revoked; delete its file admin-token and restart it"
            : "no token has the id " + Names.abbreviate(id) + hint);
  }
}
