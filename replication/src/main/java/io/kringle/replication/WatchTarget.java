package io.kringle.replication;

import java.util.Optional;

/**
 * Specifies which keys a caller watches for changes, and which events it receives.
 *
 * @param text a key or a prefix; the empty prefix matches all keys
 * @param isPrefix whether {@code text} is a prefix
 * @param fromNow whether to skip the initial state; a prefix watch may still get recent changes
 *     from before it was opened
 * @param withValues whether events include values
 * @param position where a resumable watch begins
 */
public record WatchTarget(
    String text,
    boolean isPrefix,
    boolean fromNow,
    boolean withValues,
    Optional<WatchPosition> position) {

  /** Creates a target that cannot be resumed. */
  public WatchTarget(String text, boolean isPrefix, boolean fromNow, boolean withValues) {
    this(text, isPrefix, fromNow, withValues, Optional.empty());
  }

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

  /** Returns a copy that reports its {@linkplain WatchEvent.Reached position}. */
  public WatchTarget resumable() {
    return from(WatchPosition.START);
  }

  /** Returns a resumable copy that continues from the position of a watch of the same keys. */
  public WatchTarget from(WatchPosition start) {
    return new WatchTarget(text, isPrefix, fromNow, withValues, Optional.of(start));
  }
}
