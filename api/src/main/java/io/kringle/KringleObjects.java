package io.kringle;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The key-value store with objects as values, stored as JSON. Threads and failures are those of
 * {@link KringleStore}. In addition, reads fail with {@code INVALID} if a stored value does not fit
 * the type.
 *
 * <p>An object reads back equal to the one written, also with components of {@code java.time},
 * {@code Optional}, {@code BigDecimal} and {@code BigInteger}. A null object throws {@link
 * NullPointerException}; use {@link #delete} to remove a value.
 *
 * @param <T> the type of the objects
 */
public interface KringleObjects<T> {

  /** Reads an object; empty if the key has no value. */
  CompletionStage<Optional<T>> get(String key);

  /**
   * Writes an object, and replaces the present value.
   *
   * @throws IllegalArgumentException if Jackson cannot write the object
   */
  CompletionStage<WriteResult> put(String key, T value);

  /**
   * Writes an object for a limited time. When the time is over, the key is deleted. An {@link
   * #update} before that makes the object stay.
   *
   * @param timeToLive a millisecond to 100 years
   * @throws IllegalArgumentException if Jackson cannot write the object
   */
  CompletionStage<WriteResult> put(String key, T value, Duration timeToLive);

  /**
   * Writes an object if the key has no value.
   *
   * @throws IllegalArgumentException if Jackson cannot write the object
   */
  CompletionStage<WriteResult> putIfAbsent(String key, T value);

  /**
   * Writes an object if the key is at a version.
   *
   * @param version the expected version; 0 if the key was never written
   * @throws IllegalArgumentException if Jackson cannot write the object
   */
  CompletionStage<WriteResult> putIfVersion(String key, T value, long version);

  /** Deletes the object of a key. {@link WriteResult#written} is false if there was none. */
  CompletionStage<WriteResult> delete(String key);

  /**
   * Updates an object, as {@link KringleStore#update} does bytes. Fields of the stored JSON that
   * the type does not know stay as they are.
   *
   * @param change takes the present object, or empty if there is none, and returns the new one, or
   *     empty to write nothing. It may run several times, and may block
   * @return the object after the update
   */
  CompletionStage<Optional<T>> update(String key, Function<Optional<T>, Optional<T>> change);
}
