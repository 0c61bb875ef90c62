package io.kringle.node.spi.json;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the strings, lists and nested objects that a modified copy shares with its original. Each
 * read creates its own strings, lists and nested objects, so a value that holds one of them was
 * derived from that read. Numbers and constants prove nothing.
 */
final class Parts {
  private Parts() {}

  /** Returns the fields of an object by their names, and the entries of a map. */
  static Map<Object, @Nullable Object> of(Object value) {
    Map<Object, @Nullable Object> parts = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      parts.putAll(map);
    }
    for (Field field : Fields.of(value.getClass())) {
      parts.put(field.getName(), Fields.get(field, value));
    }
    return parts;
  }

  /** Returns only those parts that a read creates. */
  static Map<Object, Object> traceable(Object value) {
    Map<Object, Object> parts = new LinkedHashMap<>();
    of(value)
        .forEach(
            (name, part) -> {
              if (part != null && isCreatedByRead(part)) {
                parts.put(name, part);
              }
            });
    return parts;
  }

  /** Excludes what the JDK or Jackson may share among values, such as an empty list. */
  static boolean isCreatedByRead(@Nullable Object part) {
    if (part instanceof String text) {
      return !text.isEmpty();
    } else if (part instanceof Collection<?> elements) {
      return !elements.isEmpty();
    } else if (part instanceof Map<?, ?> map) {
      return !map.isEmpty();
    } else if (part instanceof Optional<?> optional) {
      return optional.isPresent();
    }
    return part instanceof UUID
        || (part != null && !(part instanceof Enum<?>) && !Fields.isJdk(part.getClass()));
  }

  @SuppressWarnings("ReferenceEquality") // Justification: an equal part may be another value's.
  static boolean isSame(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }
}
