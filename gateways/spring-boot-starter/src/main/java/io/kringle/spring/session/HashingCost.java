package io.kringle.spring.session;

import io.kringle.node.spi.json.Fields;
import java.io.InvalidObjectException;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the objects of one stream if their {@code hashCode} might not end. Forty levels of sets
 * that share their elements take 2 kB, and 2<sup>40</sup> calls to hash (Bloch, "Effective Java",
 * item 85). Not thread-safe.
 */
final class HashingCost {
  private static final long MAX_CALLS = 10_000_000;

  private final IdentityHashMap<Object, Long> costs = new IdentityHashMap<>();

  /** The objects that are being measured, each with the number of non-JDK objects above it. */
  private final IdentityHashMap<Object, Integer> path = new IdentityHashMap<>();

  /** Checks an object that has been read, before the collection that holds it can hash it. */
  void check(@Nullable Object value) throws InvalidObjectException {
    // A part that refers back to it has measured it while it was incomplete.
    costs.remove(value);
    of(value, 0);
  }

  private long of(@Nullable Object value, int above) throws InvalidObjectException {
    if (value == null || value instanceof String || !Fields.hasEquals(value.getClass())) {
      return 1;
    } else if (costs.containsKey(value)) {
      return costs.get(value);
    }
    Integer entered = path.putIfAbsent(value, above);
    if (entered != null) {
      // Other classes break a cycle by hashing only some fields, but the JDK's collections do not.
      if (entered == above) {
        throw new InvalidObjectException("a collection contains itself");
      }
      return 1;
    }
    boolean isJdk = Fields.isJdk(value.getClass());
    long cost = 1;
    for (Object part : isJdk ? elementsOf(value) : fieldsOf(value)) {
      cost += of(part, isJdk ? above : above + 1);
    }
    path.remove(value);
    costs.put(value, cost);
    if (cost > MAX_CALLS) {
      throw new InvalidObjectException("its objects share so many parts that hashing could hang");
    }
    return cost;
  }

  /**
   * A lazy collection of an ORM is not asked for its elements, unless it inherits from the JDK's.
   */
  private static Object[] fieldsOf(Object value) {
    Object[] inherited = Fields.areAccessible(value.getClass()) ? new Object[0] : elementsOf(value);
    return Stream.concat(
            Fields.of(value.getClass()).stream().map(field -> Fields.get(field, value)),
            Stream.of(inherited))
        .toArray();
  }

  // Justification for the broad catch: a collection that is still being read may fail in any way.
  @SuppressWarnings("IllegalCatch")
  private static Object[] elementsOf(Object value) {
    try {
      return switch (value) {
        case Collection<?> elements -> elements.toArray();
        case Map<?, ?> map -> map.entrySet().toArray();
        case Map.Entry<?, ?> entry -> new Object[] {entry.getKey(), entry.getValue()};
        default -> new Object[0];
      };

    } catch (RuntimeException incomplete) {
      return new Object[0];
    }
  }
}
