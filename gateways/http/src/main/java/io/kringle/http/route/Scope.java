package io.kringle.http.route;

/**
 * Specifies which names in an HTTP request, such as keys or topics, are checked against the
 * caller's access token.
 */
public enum Scope {
  KEY,
  /** The query parameter {@code key} or {@code prefix}; all keys if both are absent. */
  QUERY,
  /** Names that only the handler knows, in a body, a list or an open stream. It checks each. */
  HANDLER,
  TOPIC,
  NAME,
  /** The whole ring or node. Requires a token without prefixes, even to read counts. */
  RING
}
