package io.kringle.codec;

import com.esotericsoftware.kryo.util.IntMap;
import io.kringle.ring.Schema;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the types of a schema by class or number. A miss runs its deferred registrations. */
final class WireTypes {
  private final Schema schema;
  private final Function<Class<? extends Record>, RecordSerializer> serializers;
  private final Map<Class<?>, WireType> byClass = new LinkedHashMap<>();
  private final IntMap<WireType> byNumber = new IntMap<>();

  /** A registered record. */
  final class WireType {
    final int number;
    final Class<? extends Record> type;
    private @Nullable RecordSerializer shape;

    WireType(int number, Class<? extends Record> type) {
      this.number = number;
      this.type = type;
    }

    RecordSerializer shape() {
      RecordSerializer present = shape;
      if (present == null) {
        present = serializers.apply(type);
        shape = present;
      }
      return present;
    }
  }

  WireTypes(Schema schema, Function<Class<? extends Record>, RecordSerializer> serializers) {
    this.serializers = serializers;
    this.schema = schema;
    copySchema();
  }

  /** Returns null if the schema does not have the number. */
  @Nullable WireType find(int number) {
    WireType found = byNumber.get(number);
    while (found == null && registerDeferred("")) {
      found = byNumber.get(number);
    }
    return found;
  }

  /** Returns null if the schema does not have the class. */
  @Nullable WireType find(Class<?> type) {
    WireType found = byClass.get(type);
    while (found == null && registerDeferred(type.getName())) {
      found = byClass.get(type);
    }
    return found;
  }

  WireType get(Class<?> type) {
    WireType found = find(type);
    if (found == null) {
      throw new IllegalArgumentException(type.getName() + " is not registered in the schema");
    }
    return found;
  }

  void complete() {
    schema.complete();
    copySchema();
  }

  private boolean registerDeferred(String className) {
    boolean hasGrown = schema.registerDeferred(className);
    if (hasGrown) {
      copySchema();
    }
    return hasGrown;
  }

  private void copySchema() {
    for (Map.Entry<Integer, Class<? extends Record>> entry : schema.types().entrySet()) {
      if (!byClass.containsKey(entry.getValue())) {
        WireType added = new WireType(entry.getKey(), entry.getValue());
        byClass.put(added.type, added);
        byNumber.put(added.number, added);
      }
    }
  }
}
