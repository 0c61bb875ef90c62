package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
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
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields in which a value differs from its deserialized copy. Neither {@code equals} nor
 * the JSON would do: a class may have no {@code equals} or one that compares only an id, and its
 * JSON omits exactly the fields that get lost.
 */
public final class Differences {
  /** The values that JSON writes as {@code null}. */
  private static final List<Object> NULLS =
      List.of(
          Optional.empty(),
          OptionalInt.empty(),
          OptionalLong.empty(),
          OptionalDouble.empty(),
          NullNode.getInstance());

  private final boolean includesTransient;

  /** The format whose documented losses are no differences; null for an exact comparison. */
  private final @Nullable JsonFormat format;

  /** The comparison for which this one tries a match, and which it must not affect. */
  private final @Nullable Differences outer;

  /** The values with which each copy has been compared. */
  private final IdentityHashMap<Object, List<Object>> visited = new IdentityHashMap<>(4);

  private Differences(
      boolean includesTransient, @Nullable JsonFormat format, @Nullable Differences outer) {
    this.includesTransient = includesTransient;
    this.format = format;
    this.outer = outer;
  }

  /** Returns the innermost fields that differ, such as {@code Order.total}. */
  static Set<String> inAllFields(Object value, Object copy) {
    return new Differences(true, null, null).between(value, copy, null);
  }

  /**
   * Returns the innermost fields that differ, such as {@code Order.total}. A transient field counts
   * only if its class has an {@code equals} that fails.
   */
  public static Set<String> inState(@Nullable Object value, @Nullable Object copy) {
    return new Differences(false, null, null).between(value, copy, null);
  }

  /**
   * Like {@link #inState}, without what users of JSON expect to lose: transient and ignored fields,
   * the classes of collections, and the classes of values that are declared as {@code Object}.
   */
  static Set<String> inWhatJsonKeeps(Object value, Object copy, JsonFormat format) {
    return new Differences(false, format, null).between(value, copy, null);
  }

  /** Returns whether a map finds a key whatever its case, as a row of a JDBC query does. */
  public static boolean ignoresCase(Map<?, ?> map) {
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

  private Set<String> between(
      @Nullable Object value, @Nullable Object copy, @Nullable Field place) {
    Set<String> found = new LinkedHashSet<>();
    compare(value, copy, place, found);
    return found;
  }

  // Justification: an object needs no comparison with itself, whatever its equals does.
  @SuppressWarnings("ReferenceEquality")
  private void compare(
      @Nullable Object value, @Nullable Object copy, @Nullable Field place, Set<String> found) {
    if (value == copy || (format != null && isExpectedLoss(value, copy, place))) {
      return;
    }
    if (value == null || copy == null || !compareParts(value, copy, place, found)) {
      found.add(
          place == null
              ? "the value"
              : place.getDeclaringClass().getSimpleName() + "." + place.getName());
    }
  }

  private static boolean isExpectedLoss(
      @Nullable Object value, @Nullable Object copy, @Nullable Field place) {
    if (value == null || copy == null) {
      Object other = value == null ? copy : value;
      return other != null && NULLS.contains(other);
    }
    if (value instanceof JsonNode) {
      return copy instanceof JsonNode;
    }
    // Jackson chooses one of these classes only where the declared type leaves the choice.
    boolean isUntyped =
        value.getClass() != copy.getClass()
            && Fields.isJdk(copy.getClass())
            && (copy instanceof String
                || copy instanceof Number
                || copy instanceof Boolean
                || (copy instanceof List<?> && !(value instanceof Collection<?>))
                || (copy instanceof Map<?, ?> && !(value instanceof Map<?, ?>)));
    // The reader of a raw generic class would get a map where the compiler promises an object.
    return isUntyped
        && (place == null
            || !Fields.areAccessible(value.getClass())
            || !hasTypeVariable(place.getGenericType()));
  }

  private static boolean hasTypeVariable(Type type) {
    return type instanceof TypeVariable<?>
        || (type instanceof ParameterizedType generic
            && Stream.of(generic.getActualTypeArguments()).anyMatch(Differences::hasTypeVariable));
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
    if (value instanceof Enum<?>
        || !Fields.areAccessible(type)
        || (format != null && Fields.hasEquals(type) && format.hasOwnSerializer(type))) {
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

  private boolean counts(Field field, Object value, Object copy) {
    boolean isTransient = Modifier.isTransient(field.getModifiers());
    if (format != null) {
      return !isTransient && !format.ignores(value.getClass(), field);
    }
    return includesTransient
        || !isTransient
        || (Fields.hasEquals(value.getClass()) && !value.equals(copy));
  }

  private boolean compareContents(
      Object value, Object copy, @Nullable Field place, Set<String> found) {
    if (value instanceof Map<?, ?> one) {
      return copy instanceof Map<?, ?> other
          && (format != null || ignoresCase(one) == ignoresCase(other))
          && compareInAnyOrder(one, other, place, found);
    }
    if (value instanceof Set<?> one && copy instanceof Set<?> other) {
      return compareInAnyOrder(asKeys(one), asKeys(other), place, found);
    }
    return copy instanceof Collection<?> other
        && (format != null || !(value instanceof Set<?> || copy instanceof Set<?>))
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
    return new Differences(includesTransient, format, this).between(value, copy, null).isEmpty();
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
      if (match == null && format != null) {
        // An untyped key reads as its text.
        match = unmatched.get(String.valueOf(entry.getKey()));
      }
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
