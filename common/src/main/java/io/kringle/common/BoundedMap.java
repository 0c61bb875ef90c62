package io.kringle.common;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A map with a maximum size, which evicts its oldest entry when it is full. It iterates from the
 * oldest entry to the newest. Not thread-safe.
 */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1L;

  private final int maxSize;

  /** Creates a map in insertion order: {@code put} of a present key does not change its age. */
  public BoundedMap(int maxSize) {
    this(maxSize, false);
  }

  private BoundedMap(int maxSize, boolean accessOrder) {
    super(16, 0.75f, accessOrder);
    this.maxSize = maxSize;
  }

  /** Creates a map that evicts the least recently used entry. */
  public static <K, V> BoundedMap<K, V> lru(int maxSize) {
    return new BoundedMap<>(maxSize, true);
  }

  /** Creates a set that evicts its oldest element. */
  public static <E> Set<E> newSet(int maxSize) {
    return Collections.newSetFromMap(new BoundedMap<>(maxSize));
  }

  /** Puts an entry and makes it the newest, even if its key was present. */
  public void putNewest(K key, V value) {
    remove(key);
    put(key, value);
  }

  /** Returns the value of a key, if there is one. */
  public Optional<V> find(K key) {
    return Optional.ofNullable(get(key));
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > maxSize;
  }
}
