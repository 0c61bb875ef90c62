package io.kringle.node.fuzz;

import io.kringle.ring.Added;
import io.kringle.ring.Peer;
import io.kringle.ring.UnknownFields;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A component of a record, as the wire format sees it. */
record Field(String name, Type type, boolean isAdded, Method accessor) {
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Arrays.stream(type.getRecordComponents())
              .filter(component -> component.getType() != UnknownFields.class)
              .map(Field::from)
              .toList();
        }
      };

  static List<Field> of(Class<?> record) {
    return FIELDS.get(record);
  }

  /** Returns the values in a record, at every depth, that are neither records nor containers. */
  static Stream<Object> leaves(Object value) {
    return switch (value) {
      case List<?> list -> list.stream().flatMap(Field::leaves);
      case Optional<?> optional -> optional.stream().flatMap(Field::leaves);
      case Record record when !(value instanceof Peer) ->
          of(record.getClass()).stream().flatMap(field -> leaves(field.in(record)));
      default -> Stream.of(value);
    };
  }

  static Field from(RecordComponent component) {
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    return new Field(
        component.getName(),
        component.getGenericType(),
        component.isAnnotationPresent(Added.class),
        accessor);
  }

  Object in(Object record) {
    try {
      return accessor.invoke(record);
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError("cannot read " + accessor, impossible);
    }
  }

  boolean matches(Field other) {
    return name.equals(other.name) && type.equals(other.type);
  }
}
