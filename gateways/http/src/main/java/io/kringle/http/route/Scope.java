package io.kringle.http.route;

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
  RING
}
