package io.kringle;

/**
 * Gives access to the entities (actors that are addressed by key) of one type. Thread-safe.
 *
 * @param <C> the commands
 * @param <R> the replies
 */
public interface Entities<C, R> {
  /**
   * Returns a reference to the entity with this key. Sends nothing.
   *
   * @param key 1 to {@link EntityType#MAX_KEY_BYTES} bytes of UTF-8; with any other, calls fail as
   *     {@code INVALID}
   */
  EntityRef<C, R> ref(String key);
}
