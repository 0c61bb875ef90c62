package io.kringle;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A view of a {@link KringleMap} that reads and writes within a {@link Transaction}, whose rules
 * and limits apply. If the transaction has read a key, a {@code put} keeps the stored fields that
 * the map's class does not declare, as {@link KringleMap#update} does. To replace such a record
 * whole, delete it first, or return {@link Update#replace} from {@link #update}.
 *
 * @param <V> the type of the values
 */
public interface TransactionalMap<V> {
  /**
   * Returns the value of a key; empty if it has none.
   *
   * @throws KringleException of the kind {@code INVALID} if the value cannot be decoded
   */
  default Optional<V> get(String key) {
    return getAll(List.of(key)).get(0);
  }

  /** Reads several keys concurrently, and returns their values in the same order. */
  List<Optional<V>> getAll(List<String> keys);

  /** Writes a value without expiry. */
  void put(String key, V value);

  /**
   * Writes a value that expires.
   *
   * @param timeToLive from 1 ms to 100 years, counted from the commit
   */
  void put(String key, V value, Duration timeToLive);

  /** Deletes the value of a key, if it has one. */
  void delete(String key);

  /**
   * Reads a key, and changes it as {@link KringleMap#update} would, so that it keeps its expiry.
   */
  void update(String key, Function<Optional<V>, Update<V>> change);
}
