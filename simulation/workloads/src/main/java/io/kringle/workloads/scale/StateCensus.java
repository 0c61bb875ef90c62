package io.kringle.workloads.scale;

import io.kringle.ring.Id;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the entries of a node's state: the elements of all collections, maps and arrays of objects
 * that are reachable from the node. It follows fields by reflection, so it also finds a table that
 * no metric reports. It stops at the simulator, the storage, the codec and other libraries.
 */
final class StateCensus {
  private static final List<String> OUTSIDE =
      Stream.of("codec", "sim", "storage", "testing", "testkit", "workloads")
          .map(name -> "io.kringle." + name + ".")
          .toList();

  /** The entries of general-purpose containers count for the field that holds the container. */
  private static final String CONTAINERS = "io.kringle.common";

  private final Map<Class<?>, List<Reference>> references = new HashMap<>();
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Reached> open = new ArrayDeque<>();
  private final CostBreakdown entries = new CostBreakdown();

  /** The entries that every node has, such as its tables of handlers. They would hide growth. */
  private final Map<String, Long> initial;

  private record Reference(Field field, Optional<String> name) {}

  /** An object, and the name of the field for which its elements count. */
  private record Reached(Object object, String owner) {}

  /** Creates a census that leaves out the entries of a node that has just started alone. */
  StateCensus(List<Object> rootsOfNewNode) {
    initial = byField(rootsOfNewNode);
  }

  /** Returns the name of a class without its package. */
  static String nameOf(Class<?> type) {
    return type.getName().substring(type.getPackageName().length() + 1).replace('$', '.');
  }

  CostBreakdown entries() {
    return entries;
  }

  /** Counts the entries that are reachable from the roots of a node. */
  void count(Id node, List<Object> roots) {
    byField(roots)
        .forEach((field, count) ->
            entries.add(node, field, Math.max(0, count - initial.getOrDefault(field, 0L))));
  }

  private Map<String, Long> byField(List<Object> roots) {
    Map<String, Long> counts = new HashMap<>();
    seen.clear();
    roots.forEach(root -> reach(root, ""));
    while (!open.isEmpty()) {
      Reached next = open.remove();
      long elements = visit(next.object(), next.owner());
      if (elements > 0) {
        counts.merge(next.owner(), elements, Long::sum);
      }
    }
    return counts;
  }

  /** Returns the number of the object's elements. */
  private long visit(Object object, String owner) {
    if (object instanceof Map<?, ?> map) {
      map.forEach((key, value) -> {
        reach(key, owner);
        reach(value, owner);
      });
      return map.size();
    } else if (object instanceof Collection<?> collection) {
      collection.forEach(element -> reach(element, owner));
      return collection.size();
    } else if (object instanceof Object[] array) {
      Arrays.stream(array).forEach(element -> reach(element, owner));
      return Arrays.stream(array).filter(Objects::nonNull).count();
    }
    for (Reference reference : referencesOf(object.getClass())) {
      reach(read(reference.field(), object), reference.name().orElse(owner));
    }
    return 0;
  }

  private void reach(@Nullable Object object, String owner) {
    if (object instanceof Optional<?> optional) {
      reach(optional.orElse(null), owner);
    } else if (object != null && mayHoldEntries(object) && seen.add(object)) {
      open.add(new Reached(object, owner));
    }
  }

  private boolean mayHoldEntries(Object object) {
    return object instanceof Map
        || object instanceof Collection
        || object instanceof Object[]
        || !referencesOf(object.getClass()).isEmpty();
  }

  private List<Reference> referencesOf(Class<?> type) {
    return references.computeIfAbsent(type, StateCensus::findReferences);
  }

  private static List<Reference> findReferences(Class<?> type) {
    List<Reference> found = new ArrayList<>();
    for (Class<?> each = type; each != null && isInside(each); each = each.getSuperclass()) {
      boolean isNamed = !each.isHidden() && !each.getPackageName().equals(CONTAINERS);
      for (Field field : each.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
          field.setAccessible(true);
          found.add(
              new Reference(
                  field,
                  isNamed ? Optional.of(nameOf(each) + "." + field.getName()) : Optional.empty()));
        }
      }
    }
    return found;
  }

  private static boolean isInside(Class<?> type) {
    return type.getName().startsWith("io.kringle.")
        && OUTSIDE.stream().noneMatch(type.getName()::startsWith);
  }

  private static @Nullable Object read(Field field, Object object) {
    try {
      return field.get(object);
    } catch (IllegalAccessException denied) {
      throw new IllegalStateException("cannot read " + field, denied);
    }
  }
}
