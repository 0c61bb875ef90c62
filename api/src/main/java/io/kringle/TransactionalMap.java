package io.kringle;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A view of a {@link KringleMap} that reads and writes within a {@link Transaction}, whose rules
 * and limits apply. A value that was read keeps the fields that its class does not know, under
 * whichever key it is put, and so does a modified copy of it. An unrelated value inherits nothing
 * from the value that it replaces. If such fields exist and it is unclear which value a new one
 * continues, {@code put} fails the transaction with {@code INVALID}; {@link #update} is never
 * unclear.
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
