package io.kringle;

import java.util.Optional;

/**
 * An event that a watch on a {@link KringleMap} delivers; the typed form of {@link StoreChange}.
 * Keys do not have the map's prefix.
 *
 * @param <V> the type of the values
 */
public sealed interface MapChange<V> {

  /**
   * The current state of a key. Its versions increase until the next {@link Reset}.
   *
   * @param key the key
   * @param version the version; 0 if the key was never written
   * @param value the value; empty if the key was deleted or never written
   */
  record Entry<V>(String key, long version, Optional<V> value) implements MapChange<V> {}

  /**
   * Replaces an {@link Entry} whose value cannot be decoded. The watch continues.
   *
   * @param key the key
   * @param version the version
   * @param failure names the key, the type and the codec's error
   */
  record Undecodable<V>(String key, long version, KringleException failure)
      implements MapChange<V> {}

  /**
   * Invalidates all earlier events for some keys. The listener should discard its state for those
   * keys; those that exist follow as {@link Entry} events.
   */
  non-sealed interface Reset<V> extends MapChange<V> {
    /** Returns whether this reset applies to the key. */
    boolean affects(String key);
  }

  /**
   * Signals that the listener has received all keys that existed at the start or the last reset.
   */
  record Current<V>() implements MapChange<V> {}
}
