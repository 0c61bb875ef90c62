package io.kringle;

import java.util.Optional;

/** What a watch of the store tells its listener. */
public sealed interface StoreChange {

  /**
   * The present state of a key. Its versions ascend until the next {@link Reset}; some may be left
   * out.
   *
   * @param key the key
   * @param version the version; 0 if the key was never written
   * @param value the value; empty if the key was deleted or never written
   * @param contentType the content type that the writer gave; empty if there was none
   */
  record Entry(String key, long version, Optional<byte[]> value, Optional<String> contentType)
      implements StoreChange {}

  /**
   * What the watch has told of some keys no longer holds: forget it. The keys among them that exist
   * follow as entries.
   */
  non-sealed interface Reset extends StoreChange {
    /** Returns whether the reset is about this key. */
    boolean affects(String key);
  }

  /**
   * The listener now has all keys that existed when the watch began, or since the last {@link
   * Reset}.
   */
  record Current() implements StoreChange {}
}
