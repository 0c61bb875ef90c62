package io.kringle;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * A typed view of the key-value store, which stores objects as JSON. Threading and failures are as
 * described for {@link KringleStore}. In addition, a read fails with {@code INVALID} if the stored
 * value cannot be deserialized to the type.
 *
 * <p>An object that is read back equals the object that was written, including components of the
 * types {@code java.time}, {@code Optional}, {@code BigDecimal} and {@code BigInteger}. Writing
 * null throws {@link NullPointerException}; use {@link #delete} to remove a value.
 *
 * @param <T> the type of the objects
 */
public interface KringleObjects<T> {

  /** Reads an object. The result is empty if the key has no value. */
  KringleFuture<Optional<T>> get(String key);

  /**
   * Writes an object, replacing any current value.
   *
   * @throws IllegalArgumentException if Jackson cannot serialize the object
   */
  KringleFuture<WriteResult> put(String key, T value);

  /**
   * Writes an object that expires. The key is deleted when the time to live has elapsed, unless an
   * {@link #update} removes the expiry first.
   *
   * @param timeToLive from 1 ms to 100 years
   * @throws IllegalArgumentException if Jackson cannot serialize the object
   */
  KringleFuture<WriteResult> put(String key, T value, Duration timeToLive);

  /**
   * Writes an object if the key has no value.
   *
   * @throws IllegalArgumentException if Jackson cannot serialize the object
   */
  KringleFuture<WriteResult> putIfAbsent(String key, T value);

  /**
   * Writes an object if the key has the expected version.
   *
   * @param version the expected version; 0 for a key that was never written
   * @throws IllegalArgumentException if Jackson cannot serialize the object
   */
  KringleFuture<WriteResult> putIfVersion(String key, T value, long version);

  /** Deletes the value of a key. {@link WriteResult#written} is false if the key had no value. */
  KringleFuture<WriteResult> delete(String key);

  /**
   * Atomically updates an object, like {@link KringleStore#update}. Fields of the stored JSON that
   * the type does not declare are preserved.
   *
   * @param change receives the current object, or empty if there is none, and returns the new
   *     object, or empty to write nothing. It may be called several times and may block
   * @return the object after the update
   */
  KringleFuture<Optional<T>> update(String key, Function<Optional<T>, Optional<T>> change);
}
