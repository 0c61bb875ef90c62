package io.kringle.node;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A bounded map: the entry that was put longest ago makes room. Not thread-safe. */
final class RecentMap<K, V> {
  private final int max;
  private final Map<K, V> entries = new LinkedHashMap<>();

  RecentMap(int max) {
    this.max = max;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  Optional<V> get(K key) {
    return Optional.ofNullable(entries.get(key));
  }

  void put(K key, V value) {
    entries.remove(key);
    entries.put(key, value);
    if (entries.size() > max) {
      entries.remove(entries.keySet().iterator().next());
    }
  }
}
