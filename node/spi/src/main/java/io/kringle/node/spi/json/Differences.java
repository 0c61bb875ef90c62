package io.kringle.node.spi.json;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields in which a value differs from its deserialized copy. Neither {@code equals} nor
 * the JSON would do: a class may have no {@code equals} or one that compares only an id, and its
 * JSON omits exactly the fields that get lost.
 */
public final class Differences {
  private final boolean includesTransient;

  /** The comparison for which this one tries a match, and which it must not affect. */
  private final @Nullable Differences outer;

  /** The values with which each copy has been compared. Weak keys compare by identity. */
  private final Map<Object, List<Object>> visited =
      Caffeine.newBuilder()
          .weakKeys()
          .executor(Runnable::run)
          .<Object, List<Object>>build()
          .asMap();

  private Differences(boolean includesTransient, @Nullable Differences outer) {
    this.outer = outer;
    this.includesTransient = includesTransient;
  }

  /** Returns the innermost fields that differ, such as {@code Order.total}. */
  static Set<String> inAllFields(Object value, Object copy) {
    return new Differences(true, null).between(value, copy, "the value");
  }

  /**
   * Returns the innermost fields that differ, such as {@code Order.total}. A transient field counts
   * only if its class has an {@code equals} that fails.
   */
  public static Set<String> inState(@Nullable Object value, @Nullable Object copy) {
    return new Differences(false, null).between(value, copy, "the value");
  }

  private Set<String> between(@Nullable Object value, @Nullable Object copy, String place) {
    Set<String> found = new LinkedHashSet<>();
    compare(value, copy, place, found);
    return found;
  }

  // Justification: an object needs no comparison with itself, whatever its equals does.
  @SuppressWarnings("ReferenceEquality")
  private void compare(
      @Nullable Object value, @Nullable Object copy, String place, Set<String> found) {
    if (value == copy) {
      return;
    }
    if (value == null || copy == null || !compareParts(value, copy, place, found)) {
      found.add(place);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Justification: equals may not end on a cycle.
  private boolean hasVisited(Object value, Object copy) {
    return visited.getOrDefault(copy, List.of()).stream().anyMatch(each -> each == value)
        || (outer != null && outer.hasVisited(value, copy));
  }

  /** Returns false if the objects differ as a whole, rather than in a part. */
  private boolean compareParts(Object value, Object copy, String place, Set<String> found) {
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
      if (!field.isSynthetic()
          && (includesTransient
              || !Modifier.isTransient(field.getModifiers())
              || (Fields.hasEquals(value.getClass()) && !value.equals(copy)))) {
        String place = field.getDeclaringClass().getSimpleName() + "." + field.getName();
        compare(Fields.get(field, value), Fields.get(field, copy), place, found);
      }
    }
  }

  private boolean compareContents(Object value, Object copy, String place, Set<String> found) {
    if (value instanceof Map<?, ?> one) {
      return copy instanceof Map<?, ?> other && compareInAnyOrder(one, other, place, found);
    }
    if (value instanceof Set<?> one && copy instanceof Set<?> other) {
      return compareInAnyOrder(asKeys(one), asKeys(other), place, found);
    }
    return copy instanceof Collection<?> other
        && !(value instanceof Set<?> || copy instanceof Set<?>)
        && compareInOrder((Collection<?>) value, other, place, found);
  }

  private boolean compareInOrder(
      Collection<?> value, Collection<?> copy, String place, Set<String> found) {
    if (value.size() != copy.size()) {
      return false;
    }
    Iterator<?> others = copy.iterator();
    value.forEach(element -> compare(element, others.next(), place, found));
    return true;
  }

  private boolean matches(@Nullable Object value, @Nullable Object copy) {
    return new Differences(includesTransient, this).between(value, copy, "").isEmpty();
  }

  private static Map<?, ?> asKeys(Set<?> elements) {
    Map<@Nullable Object, Boolean> map = new LinkedHashMap<>();
    elements.forEach(element -> map.put(element, true));
    return map;
  }

  private boolean compareInAnyOrder(
      Map<?, ?> value, Map<?, ?> copy, String place, Set<String> found) {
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
