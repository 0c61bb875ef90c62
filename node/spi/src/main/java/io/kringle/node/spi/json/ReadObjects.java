package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the JSON fields that a class does not know for each object that was read, so that they are
 * written back with it. Objects are held weakly and by identity, for the whole JVM, because a
 * request may be passed on as a task or a stored value. Thread-safe.
 *
 * <p>An object without unknown fields is remembered too, so that it does not inherit those of an
 * object that it replaces. A weak entry for each read would burden the garbage collector, so until
 * the first unknown field is met, only the most recent objects are kept, in a circular buffer.
 */
final class ReadObjects {
  /** Bounds the cost of a read. The objects nearest to the root are remembered. */
  private static final int MAX_OBJECTS_PER_VALUE = 32;

  private static final int RECENT_CAPACITY = 4_096;

  private static final Map<Object, Map<String, JsonNode>> UNKNOWN_FIELDS = weakIdentityMap();
  private static final Map<Object, Boolean> ALL = weakIdentityMap();
  private static final AtomicReferenceArray<@Nullable WeakReference<Object>> RECENT =
      new AtomicReferenceArray<>(RECENT_CAPACITY);
  private static final AtomicInteger NEXT_RECENT = new AtomicInteger();
  private static volatile boolean remembersAll;

  private ReadObjects() {}

  static <V> Map<Object, V> weakIdentityMap() {
    return Caffeine.newBuilder().weakKeys().executor(Runnable::run).<Object, V>build().asMap();
  }

  /** Remembers the objects of a value that has just been read. */
  static void add(Object value) {
    if (!hasParts(value)) {
      return;
    }
    List<Object> found = new ArrayList<>();
    found.add(value);
    for (int i = 0; i < found.size(); i++) {
      Object next = found.get(i);
      if (next instanceof Collection<?> elements) {
        collect(elements, found);
      } else if (next instanceof Map<?, ?> map) {
        collect(map.values(), found);
      } else if (next instanceof Optional<?> optional) {
        offer(optional.orElse(null), found);
      } else {
        remember(next);
        for (Field field : Fields.of(next.getClass())) {
          if (!field.getType().isPrimitive()) {
            offer(Fields.get(field, next), found);
          }
        }
      }
    }
  }

  private static void collect(Collection<?> elements, List<Object> found) {
    for (Object element : elements) {
      if (!offer(element, found) && element != null) {
        return;
      }
    }
  }

  private static boolean offer(@Nullable Object part, List<Object> found) {
    return part != null
        && found.size() < MAX_OBJECTS_PER_VALUE
        && hasParts(part)
        && found.add(part);
  }

  private static boolean hasParts(Object value) {
    return !(value instanceof String || value instanceof Number || value instanceof Enum<?>)
        && (Fields.areAccessible(value.getClass())
            || value instanceof Collection<?>
            || value instanceof Map<?, ?>
            || value instanceof Optional<?>);
  }

  private static void remember(Object object) {
    if (!remembersAll) {
      int slot = Math.floorMod(NEXT_RECENT.getAndIncrement(), RECENT_CAPACITY);
      RECENT.set(slot, new WeakReference<>(object));
    }
    // Read again, because the buffer may have been copied in the meantime.
    if (remembersAll) {
      ALL.put(object, true);
    }
  }

  /** Remembers the unknown fields of an object that has just been read. */
  static void add(Object owner, Map<String, JsonNode> unknownFields) {
    if (!remembersAll) {
      remembersAll = true;
      for (int i = 0; i < RECENT_CAPACITY; i++) {
        Optional.ofNullable(RECENT.get(i))
            .map(WeakReference::get)
            .ifPresent(object -> ALL.put(object, true));
      }
    }
    UNKNOWN_FIELDS.put(owner, unknownFields);
  }

  static boolean contains(Object object) {
    return ALL.containsKey(object) || UNKNOWN_FIELDS.containsKey(object);
  }

  /** Returns false if no object has unknown fields, which spares a write the search for them. */
  static boolean mayHaveUnknownFields() {
    return remembersAll && !UNKNOWN_FIELDS.isEmpty();
  }

  static Map<String, JsonNode> unknownFieldsOf(@Nullable Object owner) {
    return owner == null
        ? Collections.emptyMap()
        : UNKNOWN_FIELDS.getOrDefault(owner, Collections.emptyMap());
  }
}
