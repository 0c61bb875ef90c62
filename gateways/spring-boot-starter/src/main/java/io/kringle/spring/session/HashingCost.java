package io.kringle.spring.session;

import java.io.InvalidObjectException;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the nested JDK collections of one stream if their {@code hashCode} would not end. Forty
 * levels of sets that share their elements take 2 kB, and 2<sup>40</sup> calls to hash (Bloch,
 * "Effective Java", item 85). Not thread-safe.
 */
final class HashingCost {
  private static final long MAX_CALLS = 10_000_000;
  private static final long IN_PROGRESS = -1;

  private final IdentityHashMap<Object, Long> costs = new IdentityHashMap<>();

  /** Checks an object that has been read, before the collection that holds it can hash it. */
  void check(@Nullable Object value) throws InvalidObjectException {
    of(value);
  }

  private long of(@Nullable Object value) throws InvalidObjectException {
    if (value == null || !value.getClass().getName().startsWith("java.util.")) {
      return 1;
    }
    Long known = costs.putIfAbsent(value, IN_PROGRESS);
    long cost = known == null ? 1 : known;
    if (known == null) {
      for (Object part : partsOf(value)) {
        cost += of(part);
      }
      costs.put(value, cost);
    }
    if (cost == IN_PROGRESS || cost > MAX_CALLS) {
      throw new InvalidObjectException("its collections contain themselves, or share too much");
    }
    return cost;
  }

  // Justification for the broad catch: a collection that is still being read may fail in any way.
  @SuppressWarnings("IllegalCatch")
  private static Object[] partsOf(Object value) {
    try {
      if (value instanceof Collection<?> elements) {
        return elements.toArray();
      } else if (value instanceof Map<?, ?> map) {
        return map.entrySet().toArray();
      } else if (value instanceof Map.Entry<?, ?> entry) {
        return new Object[] {entry.getKey(), entry.getValue()};
      }
      return new Object[0];
    } catch (RuntimeException incomplete) {
      return new Object[0];
    }
  }
}
