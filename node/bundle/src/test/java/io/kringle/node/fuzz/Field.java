package io.kringle.node.fuzz;

import io.kringle.ring.Added;
import io.kringle.ring.UnknownFields;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;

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

  private static Field from(RecordComponent component) {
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
