package io.kringle.spring.cache;

import io.kringle.node.spi.json.Fields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields in which a value differs from its deserialized copy. Neither {@code equals} nor
 * the JSON would do: a class may have no {@code equals} or one that compares only an id, and its
 * JSON omits exactly the fields that get lost.
 */
final class Differences {
  /** The comparison for which this one tries a match, and which it must not affect. */
  private final @Nullable Differences outer;

  /** The values with which each copy has been compared. */
  private final IdentityHashMap<Object, List<Object>> visited = new IdentityHashMap<>(4);

  private Differences(@Nullable Differences outer) {
    this.outer = outer;
  }

  /**
   * Returns the innermost fields that differ, such as {@code Order.total}. A transient field counts
   * only if its class has an {@code equals} that fails.
   */
  static Set<String> inState(@Nullable Object value, @Nullable Object copy) {
    return new Differences(null).between(value, copy);
  }

  /** Returns whether a map finds a key whatever its case, as a row of a JDBC query does. */
  static boolean ignoresCase(Map<?, ?> map) {
    for (Object key : map.keySet()) {
      if (key instanceof String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        String other = upper.equals(name) ? name.toLowerCase(Locale.ROOT) : upper;
        if (!other.equals(name)) {
          return map.containsKey(other) && map.keySet().stream().noneMatch(other::equals);
        }
      }
    }
    return false;
  }

  private Set<String> between(@Nullable Object value, @Nullable Object copy) {
    Set<String> found = new LinkedHashSet<>();
    compare(value, copy, null, found);
    return found;
  }

  // Justification: an object needs no comparison with itself, whatever its equals does.
  @SuppressWarnings("ReferenceEquality")
  private void compare(
      @Nullable Object value, @Nullable Object copy, @Nullable Field place, Set<String> found) {
    if (value == copy) {
      return;
    }
    if (value == null || copy == null || !compareParts(value, copy, place, found)) {
      found.add(
          place == null
              ? "the value"
              : place.getDeclaringClass().getSimpleName() + "." + place.getName());
    }
  }

  @SuppressWarnings("ReferenceEquality") // Justification: equals may not end on a cycle.
  private boolean hasVisited(Object value, Object copy) {
    return visited.getOrDefault(copy, List.of()).stream().anyMatch(each -> each == value)
        || (outer != null && outer.hasVisited(value, copy));
  }

  /** Returns false if the objects differ as a whole, rather than in a part. */
  private boolean compareParts(
      Object value, Object copy, @Nullable Field place, Set<String> found) {
    Class<?> type = value.getClass();
    boolean isSameClass = type == copy.getClass();
    if (value instanceof Collection<?> || value instanceof Map<?, ?>) {
      if (Fields.extendsJdkCollection(type)) {
        if (!isSameClass) {
          return false;
        }
        compareFields(value, copy, found);
      }
      return compareContents(value, copy, place, found);
    }
    if (value instanceof Optional<?> one && copy instanceof Optional<?> other) {
      compare(one.orElse(null), other.orElse(null), place, found);
      return true;
    }
    if (value instanceof Map.Entry<?, ?> one && copy instanceof Map.Entry<?, ?> other) {
      compare(one.getKey(), other.getKey(), place, found);
      compare(one.getValue(), other.getValue(), place, found);
      return true;
    }
    if (type.isArray()) {
      return isSameClass
          && (type.componentType().isPrimitive()
              ? Objects.deepEquals(value, copy)
              : compareInOrder(
                  Arrays.asList((Object[]) value), Arrays.asList((Object[]) copy), place, found));
    }
    if (value instanceof Lock || value instanceof ReadWriteLock) {
      return isSameClass;
    }
    if (value instanceof Enum<?> || !Fields.areAccessible(type)) {
      // Classes such as AtomicLong show their state only as text. A plain Object has none.
      return Fields.hasEquals(type)
          ? value.equals(copy)
          : isSameClass && (type == Object.class || value.toString().equals(copy.toString()));
    }
    if (isSameClass) {
      compareFields(value, copy, found);
    }
    return isSameClass;
  }

  private void compareFields(Object value, Object copy, Set<String> found) {
    if (hasVisited(value, copy)) {
      return;
    }
    visited.computeIfAbsent(copy, none -> new ArrayList<>()).add(value);
    for (Field field : Fields.of(value.getClass())) {
      if (!field.isSynthetic() && counts(field, value, copy)) {
        compare(Fields.get(field, value), Fields.get(field, copy), field, found);
      }
    }
  }

  private static boolean counts(Field field, Object value, Object copy) {
    return !Modifier.isTransient(field.getModifiers())
        || (Fields.hasEquals(value.getClass()) && !value.equals(copy));
  }

  private boolean compareContents(
      Object value, Object copy, @Nullable Field place, Set<String> found) {
    if (value instanceof Map<?, ?> one) {
      return copy instanceof Map<?, ?> other
          && ignoresCase(one) == ignoresCase(other)
          && compareInAnyOrder(one, other, place, found);
    }
    if (value instanceof Set<?> one && copy instanceof Set<?> other) {
      return compareInAnyOrder(asKeys(one), asKeys(other), place, found);
    }
    return copy instanceof Collection<?> other
        && !(value instanceof Set<?> || copy instanceof Set<?>)
        && compareInOrder((Collection<?>) value, other, place, found);
  }

  private boolean compareInOrder(
      Collection<?> value, Collection<?> copy, @Nullable Field place, Set<String> found) {
    if (value.size() != copy.size()) {
      return false;
    }
    Iterator<?> others = copy.iterator();
    value.forEach(element -> compare(element, others.next(), place, found));
    return true;
  }

  private boolean matches(@Nullable Object value, @Nullable Object copy) {
    return new Differences(this).between(value, copy).isEmpty();
  }

  private static Map<?, ?> asKeys(Set<?> elements) {
    Map<@Nullable Object, Boolean> map = new LinkedHashMap<>();
    elements.forEach(element -> map.put(element, true));
    return map;
  }

  private boolean compareInAnyOrder(
      Map<?, ?> value, Map<?, ?> copy, @Nullable Field place, Set<String> found) {
    if (value.size() != copy.size()) {
      return false;
    }
    Map<@Nullable Object, Map.Entry<?, ?>> unmatched = new LinkedHashMap<>();
    copy.forEach((key, each) -> unmatched.put(key, new SimpleImmutableEntry<>(key, each)));
    for (Map.Entry<?, ?> entry : value.entrySet()) {
      Map.Entry<?, ?> match = unmatched.get(entry.getKey());
      if (match == null) {
        // The key may have no equals.
        match =
            unmatched.values().stream()
                .filter(other -> matches(entry.getKey(), other.getKey()))
                .findFirst()
                .orElse(null);
      }
      if (match == null) {
        return false;
      }
      unmatched.remove(match.getKey());
      compare(entry.getKey(), match.getKey(), place, found);
      compare(entry.getValue(), match.getValue(), place, found);
    }
    return true;
  }
}
