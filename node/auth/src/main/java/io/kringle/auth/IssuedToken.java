package io.kringle.auth;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The stored form of an access token: its permissions and its hash, but not its secret.
 *
 * @param hash the SHA-256 of the token, in Base64
 * @param creators the ids of the stored token that created this one, of its creator, and so on
 */
public record IssuedToken(Grant grant, String hash, Instant created, List<String> creators) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public IssuedToken {
    creators = List.copyOf(creators);
  }

  /** Creates a token that no stored token has created. */
  public IssuedToken(Grant grant, String hash, Instant created) {
    this(grant, hash, created, List.of());
  }

  boolean isExpired(Instant now) {
    return grant.expires().filter(end -> !now.isBefore(end)).isPresent();
  }

  byte[] toBytes() {
    ObjectNode json = JSON.createObjectNode().put("id", grant.id()).put("name", grant.name());
    grant.roles().stream().map(Role::toString).forEach(json.putArray("roles")::add);
    grant.keys().forEach(json.putArray("keys")::add);
    grant.topics().forEach(json.putArray("topics")::add);
    json.put("created", created.toString());
    grant.expires().ifPresent(end -> json.put("expires", end.toString()));
    if (!creators.isEmpty()) {
      creators.forEach(json.putArray("creators")::add);
    }
    return json.put("hash", hash).toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns empty for a corrupt record, which therefore permits nothing. */
  static Optional<IssuedToken> parse(byte[] value) {
    try {
      JsonNode json = JSON.readTree(value);
      Set<Role> roles = EnumSet.noneOf(Role.class);
      // An unknown role, from a later release, permits nothing.
      texts(json.path("roles")).forEach(word -> Role.of(word).ifPresent(roles::add));
      Grant grant =
          new Grant(
              json.path("id").asString(),
              json.path("name").asString(),
              roles,
              texts(json.path("keys")),
              texts(json.path("topics")),
              Optional.ofNullable(json.get("expires")).map(end -> Instant.parse(end.asString())));
      return Optional.of(
          new IssuedToken(
              grant,
              json.path("hash").asString(),
              Instant.parse(json.path("created").asString()),
              texts(json.path("creators"))));
    } catch (JacksonException | DateTimeException damaged) {
      return Optional.empty();
    }
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asString).toList();
  }
}
