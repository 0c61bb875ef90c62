package io.kringle;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A key of a {@link KringleMap} with its value, version and expiry. The value is decoded on demand,
 * so an undecodable value spoils no page or batch, and can be replaced by its version.
 *
 * @param <V> the type of the value
 */
public interface MapEntry<V> {

  /** Returns the key, without the map's prefix. */
  String key();

  /** Returns the version, for conditional writes; 0 if the key was never written. */
  long version();

  /** Returns whether the key has a value. */
  boolean isPresent();

  /**
   * Decodes the value again on each call. The result is empty if the key has no value.
   *
   * @throws KringleException of the kind {@code INVALID} if the stored bytes are not a {@code V}
   */
  Optional<V> value();

  /** Returns the time that the value had left when it was read; empty if it does not expire. */
  Optional<Duration> timeToLive();

  /** Returns the key's {@linkplain StoreEntry#fence fence}, if it has one. */
  OptionalLong fence();
}
