package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The JSON documents of {@code /v1/tokens}. */
public final class TokenJson {
  /**
   * Marks a response to a request whose token the ring cannot verify at present. Is {@code true}
   * with 503 if the token's record is unavailable, and with 401 if it is lost.
   */
  public static final String UNVERIFIED_HEADER = "Kringle-Token-Unverified";

  private TokenJson() {}

  /** The request to create a token; {@code expires} is a duration such as {@code 90d}. */
  public record Creation(
      @JsonProperty(required = true) String name,
      @JsonProperty(required = true) List<String> roles,
      Optional<List<String>> keys,
      Optional<List<String>> topics,
      Optional<String> expires) {}

  /**
   * A token. Only the response to its creation has the secret, in {@code token}. Revoking any of
   * its {@code creators} ends it.
   */
  public record Description(
      String id,
      String name,
      List<String> roles,
      List<String> keys,
      List<String> topics,
      Instant created,
      Optional<Instant> expires,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> creators,
      Optional<String> token) {
    public Description {
      creators = Objects.requireNonNullElse(creators, List.of());
    }

    @Override
    public String toString() {
      return "token " + id;
    }
  }

  /**
   * The response of {@code GET /v1/whoami}. If the node requires no tokens, {@code open} is true
   * and the caller has every role.
   */
  public record Caller(
      String name,
      List<String> roles,
      List<String> keys,
      List<String> topics,
      Optional<Instant> expires,
      boolean open) {}

  /** A page of tokens; {@code next} is the cursor of the next page. */
  public record Page(List<Description> tokens, Optional<String> next) {}
}
