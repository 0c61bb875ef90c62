package io.kringle;

import java.util.Optional;

/**
 * Describes a {@linkplain KringleBuilder#client client}, a node that uses the ring but stores no
 * data.
 *
 * <p>A client declares its own name and version. Each has 1 to 64 letters, digits or {@code . _ = :
 * -}, but is not authenticated. The credential is the one that a member has verified.
 *
 * @param id the client's id, as 40 hexadecimal digits; unique
 * @param name the setting {@code kringle.name}, by default the host name; not necessarily unique
 * @param version the release of Kringle that the client runs
 * @param credential empty if the client needs no token: the ring has no authentication, or the
 *     client has a member's certificate
 */
public record RingClient(String id, String name, String version, Optional<Credential> credential) {
  /** The id and the name of the access token with which a client was admitted. */
  public record Credential(String id, String name) {}

  /**
   * Returns a text such as {@code client shop-1, version 1.2.0, credential shop 8b576770366f4d4f}.
   */
  public String describe() {
    return "client %s, version %s%s"
        .formatted(
            name,
            version,
            credential.map(token -> ", credential " + token.name() + " " + token.id()).orElse(""));
  }
}
