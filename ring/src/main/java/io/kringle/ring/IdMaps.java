package io.kringle.ring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Predicate;

/** Searches maps whose keys lie on the circle of ids. */
public final class IdMaps {
  private IdMaps() {}

  /** Returns the first match clockwise from a key, and the first one counter-clockwise. */
  public static <V> List<V> around(NavigableMap<Id, V> map, Id key, Predicate<V> matches) {
    NavigableMap<Id, V> after = map.tailMap(key, true);
    NavigableMap<Id, V> before = map.headMap(key, false);
    List<V> found = new ArrayList<>();
    first(after.values(), matches).or(() -> first(before.values(), matches)).ifPresent(found::add);
    first(before.descendingMap().values(), matches)
        .or(() -> first(after.descendingMap().values(), matches))
        .ifPresent(found::add);
    return found;
  }

  /** A stream would count the values of a partial map first. */
  private static <V> Optional<V> first(Collection<V> values, Predicate<V> matches) {
    for (V value : values) {
      if (matches.test(value)) {
        return Optional.of(value);
      }
    }
    return Optional.empty();
  }
}
