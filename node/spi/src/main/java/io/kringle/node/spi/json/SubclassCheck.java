package io.kringle.node.spi.json;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.exc.StreamWriteException;
import tools.jackson.databind.JavaType;

/**
 * Refuses an object without a type id that would be read as a base class, and so lose its own
 * fields. Thread-safe.
 */
final class SubclassCheck {
  private final JsonFormat format;
  private final Map<Use, List<String>> lostFields = new ConcurrentHashMap<>();

  private record Use(Class<?> actual, JavaType declared) {}

  SubclassCheck(JsonFormat format) {
    this.format = format;
  }

  /** Checks the object that a generator is about to write, within a value of the root type. */
  void check(Class<?> actual, JsonGenerator json, JavaType root) {
    Class<?> parent = actual.getSuperclass();
    if (parent == null
        || parent == Object.class
        || parent == Record.class
        || Fields.isJdk(actual)) {
      return;
    }
    JavaType declared = declaredType(json.streamWriteContext(), root);
    if (declared.hasRawClass(actual) || !declared.isTypeOrSuperTypeOf(actual)) {
      return;
    }
    List<String> lost = lostFields.computeIfAbsent(new Use(actual, declared), this::lostFields);
    if (!lost.isEmpty()) {
      String base = declared.getRawClass().getSimpleName();
      throw new StreamWriteException(
          json,
          "%s would not read back: as %s, it loses %s; give %2$s @JsonTypeInfo, or declare the subclass"
              .formatted(actual.getName(), base, String.join(", ", lost)));
    }
  }

  private JavaType declaredType(TokenStreamContext place, JavaType root) {
    if (place.inRoot()) {
      return Shape.unwrapped(root);
    }
    JavaType enclosing = declaredType(place.getParent(), root);
    Object owner = place.currentValue();
    if (place.inArray()) {
      // An array without a value holds a type id and the value itself.
      return owner == null ? enclosing : Shape.contentOf(enclosing);
    }
    return owner == null
        ? enclosing
        : format.shapeOf(owner.getClass(), enclosing).typeOf(place.currentName());
  }

  private List<String> lostFields(Use use) {
    Shape base = format.shape(use.declared());
    if (base.isOpen() || Fields.isJdk(use.declared().getRawClass())) {
      return List.of();
    }
    Shape own = format.shape(format.mapper.constructType(use.actual()));
    FieldCheck fields = new FieldCheck(own, format.mapper);
    List<Field> inherited = Fields.of(use.declared().getRawClass());
    return Fields.of(use.actual()).stream()
        .filter(field -> !inherited.contains(field) && !fields.isWaived(field))
        .map(Field::getName)
        .filter(name -> !base.reads(name))
        .toList();
  }
}
