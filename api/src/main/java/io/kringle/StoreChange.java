package io.kringle;

import java.util.Optional;

/** An event that a store watch delivers to its listener. */
public sealed interface StoreChange {

  /**
   * The current state of a key. A key's versions increase until the next {@link Reset}, possibly
   * with gaps.
   *
   * @param key the key
   * @param version the version; 0 if the key was never written
   * @param value the value; empty if the key was deleted or never written
   * @param contentType the content type that the writer specified, if any
   */
  record Entry(String key, long version, Optional<byte[]> value, Optional<String> contentType)
      implements StoreChange {}

  /**
   * Invalidates all earlier events for some keys. The listener should discard its state for those
   * keys; those that exist follow as {@link Entry} events.
   */
  non-sealed interface Reset extends StoreChange {
    /** Returns whether this reset applies to the key. */
    boolean affects(String key);
  }

  /**
   * Signals that the listener has received all keys that existed at the start of the watch, or at
   * the last {@link Reset}.
   */
  record Current() implements StoreChange {}
}
