package io.kringle.replication;

/**
 * A partial update of a key-value record, such as an increment or a new expiry, carried by a {@link
 * Write}. An edit is evaluated when its log entry is applied, so the leader appends it without
 * waiting for earlier writes to the same key.
 */
public sealed interface Edit {

  /**
   * Adds to the value, a 64-bit integer in decimal ASCII, and keeps expiry and content type. A key
   * without a value counts as 0, and gets the write's time to live.
   */
  record Increment(long delta) implements Edit {}

  /** Applies the write's time to live, and keeps value and content type. Requires a value. */
  record ExpiryOnly() implements Edit {}

  /** Applies the write's value and content type, and keeps the expiry. */
  record KeepExpiry() implements Edit {}

  /** Only raises the fence to the write's token. The outcome is a conflict, with the version. */
  record RaiseFence() implements Edit {}

  /** Only removes the fence. The outcome is a conflict, with the version. */
  record RemoveFence() implements Edit {}
}
