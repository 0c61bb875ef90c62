package io.kringle.testkit;

import io.kringle.common.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.UnknownFields;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Creates sample instances of Java record classes by reflection, for tests. The turn number selects
 * among the alternatives of each boolean, enum, optional and sealed interface.
 */
public final class SampleRecords {
  private static final String TEXT = "snow \u2603";

  /** The candidates, which are tried in order until a constructor accepts one. */
  private static final List<Scalars> CANDIDATES =
      List.of(
          new Scalars(300, 70_000, 1.5, TEXT),
          new Scalars(20, 70_000, 1.5, TEXT),
          new Scalars(1, 1, 1, TEXT),
          new Scalars(1, 1, 1, "0123456789abcdef".repeat(4)),
          new Scalars(0, 1, 1, TEXT));

  private record Scalars(int ofInts, long ofLongs, double ofDoubles, String text) {}

  private final int turn;
  private final Set<Class<?>> made = new LinkedHashSet<>();

  /** Creates a generator for one turn. */
  public SampleRecords(int turn) {
    this.turn = turn;
  }

  /** Returns the types of all records created so far. */
  public Set<Class<?>> made() {
    return made;
  }

  /** Returns a sample of the given type. */
  public <R> R of(Class<R> type) {
    made.add(type);
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    List<String> refusals = new ArrayList<>();
    // If no candidate fits, one number may have to be less than the others: each is 0 in turn.
    for (int zero = -1; zero < components.length; zero++) {
      for (Scalars scalars : CANDIDATES) {
        Object[] values =
            Arrays.stream(components).map(each -> value(each.getGenericType(), scalars)).toArray();
        if (zero >= 0 && types[zero] == long.class) {
          values[zero] = 0L;
        }
        try {
          Constructor<R> canonical = type.getDeclaredConstructor(types);
          canonical.setAccessible(true);
          return canonical.newInstance(values);
        } catch (ReflectiveOperationException refused) {
          refusals.add(Arrays.toString(values) + ": " + refused.getCause());
        }
      }
    }
    throw new IllegalStateException(type + " of " + refusals);
  }

  private Object value(Type type, Scalars scalars) {
    if (type instanceof ParameterizedType of) {
      Object element = value(of.getActualTypeArguments()[0], scalars);
      if (of.getRawType() == List.class) {
        return List.of(element);
      }
      return turn % 2 == 0 ? Optional.of(element) : Optional.empty();
    }
    return value((Class<?>) type, scalars);
  }

  private Object value(Class<?> type, Scalars scalars) {
    if (type.isEnum()) {
      return pick(Arrays.asList(type.getEnumConstants()));
    } else if (type.isSealed()) {
      return of(pick(records(type)));
    } else if (type == UnknownFields.class) {
      return UnknownFields.NONE;
    } else if (type.isRecord()) {
      return of(type);
    } else if (type == boolean.class) {
      return turn % 2 == 0;
    } else if (type == int.class || type == Integer.class) {
      return scalars.ofInts();
    } else if (type == long.class || type == Long.class) {
      return scalars.ofLongs();
    } else if (type == double.class) {
      return scalars.ofDoubles();
    } else if (type == String.class) {
      return scalars.text();
    } else if (type == Id.class) {
      return Id.ofHex("00112233445566778899aabbccddeeff01234567");
    } else if (type == Bytes.class) {
      return Bytes.utf8("bytes");
    } else if (type == byte[].class) {
      return new byte[] {1, 2, 3};
    } else if (type == Duration.class) {
      return Duration.ofSeconds(3, 4);
    }
    throw new IllegalStateException("cannot generate a sample value of the type " + type);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(turn % choices.size());
  }

  /**
   * Returns the records of a sealed interface sorted by name, because compilers differ in their
   * order.
   */
  static List<Class<?>> records(Class<?> type) {
    List<Class<?>> records = new ArrayList<>();
    for (Class<?> permitted : type.getPermittedSubclasses()) {
      if (permitted.isRecord()) {
        records.add(permitted);
      } else {
        records.addAll(records(permitted));
      }
    }
    records.sort(Comparator.comparing(Class::getSimpleName));
    return records;
  }
}
