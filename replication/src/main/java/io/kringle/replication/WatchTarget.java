package io.kringle.replication;

/**
 * Specifies which keys a caller watches for changes, and which events it receives.
 *
 * @param text a key or a prefix; the empty prefix matches all keys
 * @param isPrefix whether {@code text} is a prefix
 * @param fromNow whether to skip the initial state; a prefix watch may still get recent changes
 *     from before it was opened
 * @param withValues whether events include values
 */
public record WatchTarget(String text, boolean isPrefix, boolean fromNow, boolean withValues) {

  /** Selects one key. */
  public static WatchTarget key(String key) {
    return new WatchTarget(key, false, false, true);
  }

  /** Selects all keys with a prefix. */
  public static WatchTarget prefix(String prefix) {
    return new WatchTarget(prefix, true, false, true);
  }

  /** Returns a copy that skips the initial state. */
  public WatchTarget changesOnly() {
    return new WatchTarget(text, isPrefix, true, withValues);
  }

  /**
   * Returns a copy whose events exclude values. For a prefix, they then serve to invalidate a
   * cache: they may repeat, and they announce the version that a transaction may be about to
   * create.
   */
  public WatchTarget withoutValues() {
    return new WatchTarget(text, isPrefix, fromNow, false);
  }
}
