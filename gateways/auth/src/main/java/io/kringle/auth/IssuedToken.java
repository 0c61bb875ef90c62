package io.kringle.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the ring keeps of a token.
 *
 * @param grant what it allows
 * @param hash the SHA-256 of its text, in Base64
 * @param created when it was made
 */
public record IssuedToken(Grant grant, String hash, Instant created) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Returns whether it is over at a time. */
  boolean isExpired(Instant now) {
    return grant.expires().filter(end -> !now.isBefore(end)).isPresent();
  }

  /** Returns what people may read of it: all but the hash. */
  public ObjectNode describe() {
    ObjectNode json = JSON.createObjectNode().put("id", grant.id()).put("name", grant.name());
    addAll(json.putArray("roles"), grant.roles());
    addAll(json.putArray("keys"), grant.keys());
    addAll(json.putArray("topics"), grant.topics());
    json.put("created", created.toString());
    grant.expires().ifPresent(end -> json.put("expires", end.toString()));
    return json;
  }

  private static void addAll(ArrayNode json, Collection<?> values) {
    values.forEach(value -> json.add(value.toString()));
  }

  /** Returns the value of its record. */
  byte[] toBytes() {
    try {
      return JSON.writeValueAsBytes(describe().put("hash", hash));
    } catch (IOException e) {
      throw new IllegalStateException("a tree can always be written", e);
    }
  }

  /** Returns the token that a record describes; empty if it is damaged, which allows nothing. */
  static Optional<IssuedToken> parse(byte[] value) {
    try {
      JsonNode json = JSON.readTree(value);
      Set<Role> roles = EnumSet.noneOf(Role.class);
      // A role that a later release knows allows nothing here.
      texts(json.path("roles")).forEach(word -> Role.of(word).ifPresent(roles::add));
      Grant grant =
          new Grant(
              json.path("id").asText(),
              json.path("name").asText(),
              roles,
              texts(json.path("keys")),
              texts(json.path("topics")),
              Optional.ofNullable(json.get("expires")).map(end -> Instant.parse(end.asText())));
      return Optional.of(
          new IssuedToken(
              grant, json.path("hash").asText(), Instant.parse(json.path("created").asText())));
    } catch (IOException | DateTimeException damaged) {
      return Optional.empty();
    }
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(each -> texts.add(each.asText()));
    return texts;
  }
}
