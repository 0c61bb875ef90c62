package io.kringle.common;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the values whose prefixes match a key, with one lookup for each length that the prefixes
 * have. Not thread-safe.
 *
 * @param <V> the type of the values, of which a prefix may have many
 */
public final class PrefixIndex<V> {
  private final Map<String, Set<V>> values = new HashMap<>();

  /** The number of prefixes of each length. */
  private final TreeMap<Integer, Integer> lengths = new TreeMap<>();

  public boolean isEmpty() {
    return values.isEmpty();
  }

  public void add(String prefix, V value) {
    Set<V> known = values.get(prefix);
    if (known == null) {
      known = LinkedHashSet.newLinkedHashSet(1);
      values.put(prefix, known);
      lengths.merge(prefix.length(), 1, Integer::sum);
    }
    known.add(value);
  }

  public void remove(String prefix, V value) {
    Set<V> known = values.get(prefix);
    if (known != null && known.remove(value) && known.isEmpty()) {
      values.remove(prefix);
      lengths.computeIfPresent(prefix.length(), (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Returns a copy of the values with whose prefixes a key begins, from short to long prefixes. */
  public List<V> matching(String key) {
    List<V> found = new ArrayList<>();
    for (int length : lengths.headMap(key.length(), true).keySet()) {
      found.addAll(values.getOrDefault(key.substring(0, length), Collections.emptySet()));
    }
    return found;
  }
}
