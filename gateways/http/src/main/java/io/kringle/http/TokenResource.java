package io.kringle.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.DurationText;
import io.kringle.Names;
import io.kringle.auth.Grant;
import io.kringle.auth.Role;
import io.kringle.auth.Tokens;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/tokens}: makes, lists and revokes the tokens of the ring. These routes require an
 * administrator without prefixes, so a new token can exceed its creator in nothing but lifetime,
 * which {@link #expiry} prevents.
 */
final class TokenResource {
  private static final List<String> FIELDS = List.of("name", "roles", "keys", "topics", "expires");

  /** It stands in log lines and error messages as it is. */
  private static final String NAME = "[A-Za-z0-9._@:/-]{1,64}";

  private static final int MAX_PREFIXES = 64;
  private static final Duration LONGEST = Duration.ofDays(36_500);

  private final Tokens tokens;
  private final BodyReader bodies;

  TokenResource(Tokens tokens, BodyReader bodies) {
    this.tokens = tokens;
    this.bodies = bodies;
  }

  CompletionStage<Response> create(Request request) {
    return bodies.read(
        request,
        body -> {
          JsonNode json = Json.parse(body);
          json.fieldNames().forEachRemaining(TokenResource::requireKnown);
          Instant now = Instant.now();
          Optional<Instant> expires = expiry(request.caller(), ttl(json), now);
          return tokens.issue(grant(json, expires), now).thenApply(TokenResource::made);
        });
  }

  private static Response made(Tokens.Created fresh) {
    ObjectNode json = fresh.issued().describe().put("token", fresh.text());
    return Json.response(201, json)
        .header("Location", "/v1/tokens/" + fresh.issued().grant().id())
        .header("Cache-Control", "no-store");
  }

  private static void requireKnown(String field) {
    if (!FIELDS.contains(field)) {
      throw new Problem.Refusal(
          400, "unknown field '" + field + "'; known: " + String.join(", ", FIELDS));
    }
  }

  /**
   * What a token is to allow. One that has prefixes of one kind only is for nothing of the other.
   */
  private static Grant grant(JsonNode json, Optional<Instant> expires) {
    String name = json.path("name").asText();
    if (!json.path("name").isTextual() || !name.matches(NAME)) {
      throw new Problem.Refusal(
          400, "name has 1 to 64 letters, digits, or characters of . _ @ : / -");
    }
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (String word : texts(json, "roles")) {
      roles.add(
          Role.of(word)
              .orElseThrow(
                  () ->
                      new Problem.Refusal(
                          400, "there is no role '" + word + "'; there are " + Role.names())));
    }
    if (roles.isEmpty()) {
      throw new Problem.Refusal(400, "roles has one or more of " + Role.names());
    }
    List<String> keys = prefixes(json, "keys");
    List<String> topics = prefixes(json, "topics");
    boolean isForAll = keys.isEmpty() && topics.isEmpty();
    return new Grant(
        "", name, roles, isForAll ? Grant.ALL : keys, isForAll ? Grant.ALL : topics, expires);
  }

  /** Only an absent field means no restriction: an empty one is usually a bug in a script. */
  private static List<String> prefixes(JsonNode json, String field) {
    List<String> prefixes = texts(json, field);
    if (json.has(field) && (prefixes.isEmpty() || prefixes.contains(""))) {
      throw new Problem.Refusal(
          400,
          field
              + " must list one or more non-empty prefixes; a token without keys and topics has"
              + " access to all");
    }
    for (String prefix : prefixes) {
      Optional<String> invalid = Names.validatePrefix(prefix);
      if (invalid.isPresent()) {
        throw new Problem.Refusal(400, "one of " + field + " " + invalid.get());
      }
    }
    return prefixes;
  }

  private static List<String> texts(JsonNode json, String field) {
    JsonNode array = json.path(field);
    List<String> texts = new ArrayList<>();
    for (JsonNode each : array) {
      if (each.isTextual()) {
        texts.add(each.asText());
      }
    }
    boolean isValid =
        array.isArray() && texts.size() == array.size() && texts.size() <= MAX_PREFIXES;
    if (json.has(field) && !isValid) {
      throw new Problem.Refusal(
          400, field + " must be an array of up to " + MAX_PREFIXES + " strings");
    }
    return texts;
  }

  /** A token never outlives its creator, and inherits the creator's expiry by default. */
  private static Optional<Instant> expiry(Grant creator, Optional<Duration> ttl, Instant now) {
    Optional<Instant> requested = ttl.map(now::plus);
    if (creator.expires().isEmpty()) {
      return requested;
    }
    Instant limit = creator.expires().get();
    if (!limit.isAfter(now) || requested.filter(limit::isBefore).isPresent()) {
      throw new Problem.Refusal(
          403,
          "the token '%s' expires at %s and cannot create a token that expires later"
              .formatted(creator.name(), limit));
    }
    return requested.or(creator::expires);
  }

  private static Optional<Duration> ttl(JsonNode json) {
    return Optional.ofNullable(json.get("expires"))
        .map(
            time ->
                DurationText.parse(time.asText())
                    .filter(ttl -> ttl.toMillis() > 0 && ttl.compareTo(LONGEST) <= 0)
                    .orElseThrow(
                        () ->
                            new Problem.Refusal(
                                400, "expires is a time of up to 100 years, such as 90d")));
  }

  CompletionStage<Response> list(Request request) {
    return tokens
        .list(request.query().text("after"))
        .thenApply(
            page -> {
              ObjectNode json = Json.object();
              ArrayNode listed = json.putArray("tokens");
              page.tokens().forEach(token -> listed.add(token.describe()));
              page.next().ifPresent(next -> json.put("next", next));
              return Json.response(200, json);
            });
  }

  CompletionStage<Response> revoke(Request request, String id) {
    return tokens
        .revoke(id)
        .thenApply(
            existed ->
                existed
                    ? Response.of(204)
                    : Problem.of(
                            404,
                            "no token has the id "
                                + Names.abbreviate(id)
                                + "; GET /v1/tokens names all")
                        .response());
  }
}
