package io.kringle.codec;

import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.Set;

/** Verifies that every registered message type can be serialized, so errors surface at startup. */
final class SchemaCheck {
  private final Schema schema;
  private final Set<Class<?>> seen = new LinkedHashSet<>();

  private SchemaCheck(Schema schema) {
    this.schema = schema;
  }

  /**
   * Checks all types that the messages of {@code schema} can contain.
   *
   * @throws IllegalArgumentException if a component has no format, or a record of a sealed
   *     interface has no number
   */
  static void check(Schema schema) {
    schema.types().values().forEach(new SchemaCheck(schema)::visit);
  }

  private void components(Class<? extends Record> type) {
    RecordShape.of(type);
    for (RecordComponent component : type.getRecordComponents()) {
      visit(component.getGenericType());
    }
  }

  private void visit(Type type) {
    if (type instanceof ParameterizedType generic) {
      for (Type argument : generic.getActualTypeArguments()) {
        visit(argument);
      }
    } else if (type instanceof Class<?> plain && plain != Message.class && seen.add(plain)) {
      if (plain.isRecord()) {
        components(plain.asSubclass(Record.class));
      } else if (plain.isSealed()) {
        permitted(plain, plain);
      }
    }
  }

  private void permitted(Class<?> sealed, Class<?> part) {
    for (Class<?> permitted : part.getPermittedSubclasses()) {
      if (permitted.isSealed()) {
        permitted(sealed, permitted);
      } else if (!schema.types().containsValue(permitted)) {
        throw new IllegalArgumentException(
            permitted.getName() + " implements " + sealed.getSimpleName() + ", but has no type id");
      }
    }
  }
}
