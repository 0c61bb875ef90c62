package io.kringle;

/**
 * The result of an atomic update of one key.
 *
 * @param written whether the update set or deleted a value
 * @param entry the entry that the update wrote, or else the entry that its function last saw
 * @param <E> {@link StoreEntry} or {@link MapEntry}
 */
public record UpdateResult<E>(boolean written, E entry) {}
