package io.kringle.http.route;

import java.util.Optional;

/** Selects the names in a request (keys, topics, etc.) that the caller's token must allow. */
public enum Scope {
  KEY,
  /** The query parameter {@code key} or {@code prefix}; all keys if both are absent. */
  QUERY,
  /** Names that only the handler knows, in a body, a list or an open stream. It checks each. */
  HANDLER,
  TOPIC,
  NAME,
  /** The whole ring or node. Requires a token without prefixes, even to read counts. */
  RING;

  /** Returns the scope that the first variable of a path requires; empty if it is not user data. */
  public static Optional<Scope> requiredBy(PathTemplate path) {
    return path.segments().stream()
        .filter(PathTemplate::isVariable)
        .findFirst()
        .flatMap(
            variable ->
                switch (variable) {
                  case "{key...}" -> Optional.of(KEY);
                  case "{topic}" -> Optional.of(TOPIC);
                  case "{queue}", "{service}" -> Optional.of(NAME);
                  default -> Optional.empty();
                });
  }
}
